package io.primacy.election.tck;

import static io.primacy.election.tck.WriteMutants.mutant;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** Defects in hints. */
final class HintMutants {

  private static final Duration CREATION = Duration.ofMillis(20);

  private HintMutants() {}

  private static ElectionBackend lastOnly(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      private final EventLoop loop = c.environment().newLoop("last");
      private int changes;

      @Override
      public Registration watch(RecordKey k, Hint hint) {
        return b.watch(k, version -> tellLater(hint, version, ++changes));
      }

      private void tellLater(Hint hint, long version, int change) {
        loop.schedule(
            Duration.ofMillis(2),
            () -> {
              if (change == changes) {
                hint.mayHaveChanged(version);
              }
            });
      }

      @Override
      public void close() {
        loop.close();
        super.close();
      }
    };
  }

  private static ElectionBackend endingWithAServer(
      ElectionBackend b, BackendContext c, StoreMutantHarness h, boolean hintsOnce) {
    return new MutantBackend(b, c) {
      @Override
      public Registration watch(RecordKey k, Hint hint) {
        Registration watch = b.watch(k, hint);
        h.onServerLoss(() -> {
          watch.close();
          if (hintsOnce) {
            hint.mayHaveChanged(Hint.UNKNOWN);
          }
        });
        return watch;
      }
    };
  }

  /*
   * A write draws its number when it begins, and a poll asks for higher numbers than it has seen. So
   * it misses a write that commits after one with a higher number.
   */
  private static Mutant pollingWithACursor() {
    return new Mutant(
        "skips changes that commit out of order",
        time -> {
          AtomicInteger sequence = new AtomicInteger();
          Map<List<Object>, Integer> numbers = new HashMap<>();
          return new StoreMutantHarness(time, (b, c, h) -> new Polling(b, c, sequence, numbers));
        });
  }

  private static final class Polling extends MutantBackend {
    private static final Duration INTERVAL = Duration.ofMillis(50);

    private final AtomicInteger sequence;
    private final Map<List<Object>, Integer> numbers; // By namespace, key and version.
    private final EventLoop loop = context.environment().newLoop("poll");
    private final List<Change> changes = new ArrayList<>();
    private int cursor;

    private record Change(List<Object> id, Runnable hint) {}

    Polling(
        ElectionBackend right,
        BackendContext context,
        AtomicInteger sequence,
        Map<List<Object>, Integer> numbers) {
      super(right, context);
      this.sequence = sequence;
      this.numbers = numbers;
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
      int number = sequence.incrementAndGet();
      return writeAndTell(
          k,
          e,
          v,
          outcome -> {
            if (outcome instanceof WriteOutcome.Committed committed) {
              numbers.put(List.of(context.namespace(), k, committed.version()), number);
            }
            return outcome;
          });
    }

    @Override
    public Registration watch(RecordKey k, Hint hint) {
      AtomicBoolean isOpen = new AtomicBoolean(true);
      Registration watch =
          right.watch(
              k,
              version -> {
                if (changes.isEmpty()) {
                  loop.schedule(INTERVAL, this::poll);
                }
                Runnable tell =
                    () -> {
                      if (isOpen.get()) {
                        hint.mayHaveChanged(version);
                      }
                    };
                changes.add(new Change(List.of(context.namespace(), k, version), tell));
              });
      return () -> {
        isOpen.set(false);
        watch.close();
      };
    }

    private void poll() {
      int seen = cursor;
      List<Change> found = List.copyOf(changes);
      changes.clear();
      for (Change change : found) {
        Integer number = numbers.get(change.id());
        if (number == null || number > seen) {
          cursor = Math.max(cursor, number == null ? 0 : number);
          change.hint().run();
        }
      }
    }

    @Override
    public void close() {
      loop.close();
      super.close();
    }
  }

  static List<Mutant> all() {
    return List.of(
        mutant("never sends hints", (b, c, h) -> hinting(b, c, () -> false)),
        mutant("sends hints with the version before the change", HintMutants::versionBefore),
        mutant("sends hints for deletions with the deleted version", HintMutants::versionDeleted),
        mutant("sends hints only for its own writes", HintMutants::ownOnly),
        mutant("sends hints only for writes of other clients", HintMutants::othersOnly),
        mutant(
            "loses every second hint",
            (b, c, h) -> {
              AtomicInteger hints = new AtomicInteger();
              return hinting(b, c, () -> hints.incrementAndGet() % 2 == 1);
            }),
        mutant(
            "sends only one hint for each watch",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  @Override
                  public Registration watch(RecordKey k, Hint hint) {
                    AtomicBoolean hinted = new AtomicBoolean();
                    return b.watch(
                        k,
                        version -> {
                          if (hinted.compareAndSet(false, true)) {
                            hint.mayHaveChanged(version);
                          }
                        });
                  }
                }),
        mutant(
            "ends its watches when one server is lost",
            (b, c, h) -> endingWithAServer(b, c, h, false)),
        mutant(
            "sends one last hint when one server is lost",
            (b, c, h) -> endingWithAServer(b, c, h, true)),
        mutant(
            "sends no hints while one server does not respond",
            (b, c, h) -> hinting(b, c, () -> !h.missesServer())),
        mutant(
            "sends no hints after a restart",
            (b, c, h) -> {
              AtomicBoolean restarted = new AtomicBoolean();
              h.onRestart(() -> restarted.set(true));
              return hinting(b, c, () -> !restarted.get());
            }),
        mutant(
            "sends no hint for changes during an outage",
            (b, c, h) -> {
              AtomicBoolean missed = new AtomicBoolean();
              h.onHeal(() -> missed.set(true));
              return hinting(b, c, () -> !missed.getAndSet(false));
            }),
        mutant(
            "sends no hints after an outage with log compaction",
            (b, c, h) -> {
              AtomicBoolean missed = new AtomicBoolean();
              h.onCompact(() -> missed.compareAndSet(false, h.isAway(c.node())));
              return hinting(b, c, () -> !missed.get());
            }),
        continuingBeforeTheLog(),
        pollingWithACursor(),
        mutant("sends a hint only for the last of several changes", HintMutants::lastOnly),
        mutant("loses changes while a watch is created", HintMutants::watchingLate),
        mutant("sends hints before reads show the change", HintMutants::early),
        mutant("keeps only one watch for each record", HintMutants::oneWatch),
        mutant(
            "sends hints to closed watches",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  @Override
                  public Registration watch(RecordKey k, Hint hint) {
                    b.watch(k, hint);
                    return () -> {};
                  }
                }),
        mutant(
            "closes all watches when one is closed",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  private final List<Registration> all = new ArrayList<>();

                  @Override
                  public Registration watch(RecordKey k, Hint hint) {
                    all.add(b.watch(k, hint));
                    return () -> all.forEach(Registration::close);
                  }
                }),
        mutant(
            "sends hints after it was closed",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  private final ElectionBackend never = h.storeItself().open(c);

                  @Override
                  public Registration watch(RecordKey k, Hint hint) {
                    return never.watch(k, hint);
                  }
                }),
        mutant(
            "sends no hints while a read is open",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  private int asked;

                  @Override
                  public CompletionStage<Optional<StoredRecord>> read(RecordKey k) {
                    asked++;
                    return b.read(k);
                  }

                  @Override
                  public Registration watch(RecordKey k, Hint hint) {
                    int[] seen = {-1};
                    return b.watch(
                        k,
                        version -> {
                          // It mistakes the read inside a hint for the read that registers the
                          // watch.
                          if (seen[0] < 0 || asked == seen[0]) {
                            int before = asked;
                            hint.mayHaveChanged(version);
                            seen[0] = before;
                          }
                        });
                  }
                }),
        mutant(
            "sends no hint for creations",
            (b, c, h) -> {
              Map<RecordKey, Boolean> known = new HashMap<>();
              return new MutantBackend(b, c) {
                @Override
                public Registration watch(RecordKey k, Hint hint) {
                  b.read(k).thenAccept(f -> known.put(k, f.isPresent()));
                  return b.watch(
                      k,
                      version -> {
                        if (Boolean.FALSE.equals(known.put(k, true))) {
                          return;
                        }
                        hint.mayHaveChanged(version);
                      });
                }
              };
            }),
        mutant(
            "sends no hint for deletions",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  @Override
                  public Registration watch(RecordKey k, Hint hint) {
                    return b.watch(
                        k,
                        version ->
                            b.read(k)
                                .thenAccept(f -> {
                                  if (f.isPresent()) {
                                    hint.mayHaveChanged(version);
                                  }
                                }));
                  }
                }));
  }

  /* Like the watch of etcd, which needs the change after the last one that it has reported. */
  private static Mutant continuingBeforeTheLog() {
    AtomicInteger changes = new AtomicInteger(); // Of all clients.
    return mutant(
        "sends no hints after missing several changes and log compaction",
        (b, c, h) -> {
          AtomicInteger reported = new AtomicInteger(changes.get());
          AtomicBoolean cancelled = new AtomicBoolean();
          h.onCompact(() -> {
            if (h.isAway(c.node()) && changes.get() > reported.get() + 1) {
              cancelled.set(true);
            }
          });
          return new MutantBackend(b, c) {
            @Override
            public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
              changes.incrementAndGet();
              return b.write(k, e, v);
            }

            @Override
            public Registration watch(RecordKey k, Hint hint) {
              return b.watch(
                  k,
                  version -> {
                    reported.set(changes.get());
                    if (!cancelled.get()) {
                      hint.mayHaveChanged(version);
                    }
                  });
            }
          };
        });
  }

  /* A read ends after the creation, because it is sent later on the same connection. */
  private static ElectionBackend watchingLate(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      private final EventLoop loop = h.time.newLoop("watches");
      private final List<AtomicBoolean> all = new ArrayList<>();

      @Override
      public CompletionStage<Optional<StoredRecord>> read(RecordKey k) {
        List<AtomicBoolean> before = List.copyOf(all);
        return b.read(k)
            .whenComplete((found, failure) -> before.forEach(created -> created.set(true)));
      }

      @Override
      public Registration watch(RecordKey k, Hint hint) {
        AtomicBoolean created = new AtomicBoolean();
        all.add(created);
        loop.schedule(CREATION, () -> created.set(true));
        return b.watch(
            k,
            version -> {
              if (created.get()) {
                hint.mayHaveChanged(version);
              }
            });
      }

      @Override
      public void close() {
        loop.close();
        b.close();
      }
    };
  }

  private static ElectionBackend ownOnly(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    Map<RecordKey, List<Hint>> hints = new HashMap<>();
    return new MutantBackend(b, c) {
      @Override
      public Registration watch(RecordKey k, Hint hint) {
        hints.computeIfAbsent(k, key -> new ArrayList<>()).add(hint);
        return () -> hints.get(k).remove(hint);
      }

      @Override
      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
        CompletionStage<WriteOutcome> write = b.write(k, e, v);
        write.thenRun(() ->
            hints.getOrDefault(k, List.of()).forEach(hint -> hint.mayHaveChanged(Hint.UNKNOWN)));
        return write;
      }

      @Override
      public void close() {
        hints.clear();
        b.close();
      }
    };
  }

  private static ElectionBackend early(ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      private final Map<RecordKey, Optional<StoredRecord>> before = new HashMap<>();
      private boolean hinting;

      @Override
      public CompletionStage<Optional<StoredRecord>> read(RecordKey k) {
        return hinting && before.containsKey(k)
            ? CompletableFuture.completedStage(before.get(k))
            : b.read(k).whenComplete((found, failure) -> before.put(k, found));
      }

      @Override
      public Registration watch(RecordKey k, Hint hint) {
        return b.watch(
            k,
            version -> {
              hinting = true;
              hint.mayHaveChanged(version);
              hinting = false;
            });
      }
    };
  }

  private static ElectionBackend versionBefore(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    Map<RecordKey, Long> last = new HashMap<>();
    return new MutantBackend(b, c) {
      @Override
      public Registration watch(RecordKey k, Hint hint) {
        return b.watch(
            k,
            version -> {
              Long before = last.put(k, version);
              hint.mayHaveChanged(before == null ? version : before);
            });
      }
    };
  }

  private static ElectionBackend versionDeleted(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    Map<RecordKey, Long> last = new HashMap<>();
    return new MutantBackend(b, c) {
      @Override
      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
        return b.write(k, e, v)
            .whenComplete((outcome, failure) -> {
              if (outcome instanceof WriteOutcome.Committed committed) {
                last.put(k, committed.version());
              }
            });
      }

      @Override
      public Registration watch(RecordKey k, Hint hint) {
        return b.watch(
            k,
            version ->
                hint.mayHaveChanged(
                    version == Hint.UNKNOWN ? last.getOrDefault(k, Hint.UNKNOWN) : version));
      }
    };
  }

  private static ElectionBackend othersOnly(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    AtomicBoolean mine = new AtomicBoolean();
    return new MutantBackend(b, c) {
      @Override
      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
        mine.set(true);
        return b.write(k, e, v);
      }

      @Override
      public Registration watch(RecordKey k, Hint hint) {
        return b.watch(
            k,
            version -> {
              if (!mine.get()) {
                hint.mayHaveChanged(version);
              }
            });
      }
    };
  }

  private static ElectionBackend oneWatch(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      private final Map<RecordKey, Registration> only = new HashMap<>();

      @Override
      public Registration watch(RecordKey k, Hint hint) {
        Registration registration = b.watch(k, hint);
        Registration before = only.put(k, registration);
        if (before != null) {
          before.close();
        }
        return registration;
      }
    };
  }

  private static ElectionBackend hinting(
      ElectionBackend b, BackendContext c, BooleanSupplier whether) {
    return new MutantBackend(b, c) {
      @Override
      public Registration watch(RecordKey k, Hint hint) {
        return b.watch(
            k,
            version -> {
              if (whether.getAsBoolean()) {
                hint.mayHaveChanged(version);
              }
            });
      }
    };
  }
}
