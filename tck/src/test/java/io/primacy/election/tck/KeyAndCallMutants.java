package io.primacy.election.tck;

import static io.primacy.election.tck.WriteMutants.mutant;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.Setting;
import io.primacy.election.tck.sim.VirtualTime;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Defects in keys, values, calls and closing. */
final class KeyAndCallMutants {

  private static final WriteOutcome UNKNOWN =
      new WriteOutcome.Unknown(new BackendException("no answer"));

  private KeyAndCallMutants() {}

  static List<Mutant> all() {
    return List.of(
        mutant("ignores the namespace", (b, c, h) -> h.storeItself().open(inNamespace(c, "all"))),
        mutant(
            "ignores upper and lower case of namespaces",
            (b, c, h) ->
                h.storeItself().open(inNamespace(c, c.namespace().toLowerCase(Locale.ROOT)))),
        mutant("ignores the kind of a key", keyed(k -> new RecordKey("all", k.name()))),
        mutant(
            "ignores upper and lower case of keys",
            keyed(k -> new RecordKey(k.kind(), k.name().toLowerCase(Locale.ROOT)))),
        mutant(
            "joins kind and name with a dot",
            keyed(k -> new RecordKey("all", k.kind() + "." + k.name()))),
        mutant(
            "truncates names to 100 characters",
            keyed(k ->
                new RecordKey(k.kind(), k.name().substring(0, Math.min(100, k.name().length()))))),
        mutant("refuses two dots in a row", refusing(path -> path.contains(".."))),
        mutant("refuses names that end with a dot", refusing(path -> path.endsWith("."))),
        mutant(
            "refuses namespaces that begin with a digit",
            refusing(path -> Character.isDigit(path.charAt(0)))),
        mutant("refuses the longest paths", refusing(path -> path.length() > 361)),
        mutant(
            "does not watch names that need escaping",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  @Override
                  public Registration watch(RecordKey k, Hint hint) {
                    return k.name().contains("..") ? () -> {} : b.watch(k, hint);
                  }
                }),
        mutant(
            "truncates values to 32 KiB",
            valued(v -> Arrays.copyOf(v, Math.min(v.length, 32_768)))),
        mutant(
            "converts values to text",
            valued(v -> new String(v, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8))),
        mutant(
            "treats an empty value as a missing record",
            valued(v -> v.length == 0 ? new byte[1] : v)),
        mutant("never completes calls while it is cut off", dark(CompletableFuture::new)),
        mutant(
            "reports writes without a response as committed",
            dark(() -> CompletableFuture.completedFuture(new WriteOutcome.Committed(9_999)))),
        mutant(
            "reports writes without a response as conflicts",
            dark(() ->
                CompletableFuture.completedFuture(new WriteOutcome.Conflict(Optional.empty())))),
        mutant("blocks its caller while it is cut off", KeyAndCallMutants::blocking),
        mutant("repeats writes without a response", KeyAndCallMutants::retrying),
        mutant(
            "never reconnects after an outage",
            (b, c, h) -> {
              h.onHeal(b::close);
              return b;
            }),
        mutant(
            "reconnects late after a long outage",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  @Override
                  public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
                    return h.isRecovering(c.node())
                        ? CompletableFuture.completedStage(UNKNOWN)
                        : b.write(k, e, v);
                  }
                }),
        mutant(
            "keeps writes until the store has started",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  @Override
                  public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
                    if (h.isAway(c.node())) {
                      h.onNextStart(() -> b.write(k, e, v));
                    }
                    return b.write(k, e, v);
                  }
                }),
        new Mutant(
            "throws exceptions of its library for invalid settings", KeyAndCallMutants::picky),
        mutant(
            "does not open while the store is stopped",
            (b, c, h) -> {
              if (h.isAway(c.node())) {
                throw new BackendException("The service does not answer");
              }
              return b;
            }),
        mutant("fails all calls after the loss of one server", KeyAndCallMutants::withOneCopy),
        new Mutant("requires all servers", KeyAndCallMutants::fragile),
        mutant(
            "fails when it is closed twice",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  private final AtomicBoolean closed = new AtomicBoolean();

                  @Override
                  public void close() {
                    if (closed.getAndSet(true)) {
                      throw new IllegalStateException("closed");
                    }
                    b.close();
                  }
                }),
        mutant(
            "never completes calls after closing",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  private boolean closed;

                  @Override
                  public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
                    return closed ? new CompletableFuture<>() : b.write(k, e, v);
                  }

                  @Override
                  public void close() {
                    closed = true;
                    b.close();
                  }
                }),
        mutant("never completes calls that are open when it closes", KeyAndCallMutants::hanging),
        mutant(
            "waits for the store when it closes",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  @Override
                  public void close() {
                    if (h.isAway(c.node())) {
                      h.time.advance(c.callTimeout().multipliedBy(3));
                    }
                    b.close();
                  }
                }),
        sharingOneClient(),
        mutant(
            "keeps reconnecting if it closes during an outage",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  private boolean closed;

                  @Override
                  public void close() {
                    if (!closed && h.isAway(c.node())) {
                      leakThread(h);
                    }
                    closed = true;
                    b.close();
                  }
                }),
        mutant(
            "leaks a thread",
            (b, c, h) -> {
              leakThread(h);
              return b;
            }));
  }

  private static Mutant sharingOneClient() {
    return new Mutant(
        "closes all backends of a node with the first",
        time -> {
          Map<String, List<ElectionBackend>> byNode = new HashMap<>();
          return new StoreMutantHarness(
              time,
              (b, c, h) -> {
                List<ElectionBackend> sharing =
                    byNode.computeIfAbsent(c.node(), node -> new ArrayList<>());
                sharing.add(b);
                return new MutantBackend(b, c) {
                  @Override
                  public void close() {
                    byNode.remove(c.node(), sharing);
                    sharing.forEach(ElectionBackend::close);
                  }
                };
              });
        });
  }

  private static void leakThread(StoreMutantHarness h) {
    CountDownLatch end = new CountDownLatch(1);
    h.onClose(end::countDown);
    Thread thread = new Thread(() -> await(end), "left-behind");
    thread.setDaemon(true);
    thread.start();
  }

  private static void await(CountDownLatch end) {
    try {
      end.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static BackendContext inNamespace(BackendContext c, String namespace) {
    return new BackendContext(
        namespace, c.node(), c.settings(), c.callTimeout(), c.lease(), c.environment());
  }

  static ElectionBackend withOneCopy(ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    AtomicBoolean isLost = new AtomicBoolean();
    h.onServerLoss(() -> isLost.set(true));
    return new MutantBackend(b, c) {
      @Override
      public CompletionStage<Optional<StoredRecord>> read(RecordKey k) {
        return isLost.get()
            ? CompletableFuture.failedStage(new BackendException("no answer"))
            : b.read(k);
      }

      @Override
      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
        return isLost.get() ? CompletableFuture.completedStage(UNKNOWN) : b.write(k, e, v);
      }
    };
  }

  private static StoreMutantHarness.Wrong keyed(UnaryOperator<RecordKey> change) {
    return (b, c, h) ->
        new MutantBackend(b, c) {
          @Override
          public CompletionStage<Optional<StoredRecord>> read(RecordKey k) {
            return b.read(change.apply(k));
          }

          @Override
          public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
            return b.write(change.apply(k), e, v);
          }

          @Override
          public Registration watch(RecordKey k, Hint hint) {
            return b.watch(change.apply(k), hint);
          }
        };
  }

  private static StoreMutantHarness.Wrong refusing(Predicate<String> path) {
    return (b, c, h) ->
        new MutantBackend(b, c) {
          @Override
          public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
            return path.test(c.namespace() + "/" + k)
                ? CompletableFuture.completedStage(
                    new WriteOutcome.Unknown(BackendException.refused("invalid key")))
                : b.write(k, e, v);
          }
        };
  }

  private static StoreMutantHarness.Wrong valued(UnaryOperator<byte[]> change) {
    return (b, c, h) ->
        new MutantBackend(b, c) {
          @Override
          public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
            return b.write(k, e, change.apply(v));
          }
        };
  }

  private static StoreMutantHarness.Wrong dark(
      java.util.function.Supplier<CompletableFuture<WriteOutcome>> answer) {
    return (b, c, h) ->
        new MutantBackend(b, c) {
          @Override
          public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
            return h.isAway(c.node()) ? answer.get() : b.write(k, e, v);
          }
        };
  }

  private static ElectionBackend blocking(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      @Override
      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
        if (h.isAway(c.node())) {
          h.time.advance(c.callTimeout());
          return CompletableFuture.completedStage(UNKNOWN);
        }
        return b.write(k, e, v);
      }
    };
  }

  private static ElectionBackend retrying(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      private final io.primacy.election.spi.EventLoop loop = h.time.newLoop("retries");

      @Override
      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
        CompletionStage<WriteOutcome> first = b.write(k, e, v);
        first.thenAccept(outcome -> again(outcome, k, e, v));
        return first;
      }

      private void again(WriteOutcome outcome, RecordKey k, long e, byte[] v) {
        if (outcome instanceof WriteOutcome.Unknown) {
          Duration later = c.callTimeout().multipliedBy(3).dividedBy(2);
          loop.schedule(later, () -> write(k, e, v));
        }
      }

      @Override
      public void close() {
        loop.close();
        b.close();
      }
    };
  }

  private static ElectionBackend hanging(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      private boolean closed;

      @Override
      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
        CompletableFuture<WriteOutcome> answer = new CompletableFuture<>();
        boolean late = closed;
        b.write(k, e, v)
            .thenAccept(outcome -> {
              if (!closed || late) {
                answer.complete(outcome);
              }
            });
        return answer;
      }

      @Override
      public void close() {
        closed = true;
        b.close();
      }
    };
  }

  private static BackendHarness picky(VirtualTime time) {
    return new StoreMutantHarness(time, (b, c, h) -> b) {
      private final ElectionProvider provider = new WithAddress(storeItself());

      @Override
      public ElectionProvider provider() {
        return provider;
      }
    };
  }

  /** A provider with a setting that only its library validates. */
  private record WithAddress(ElectionProvider right) implements ElectionProvider {

    private static final Setting<String> ADDRESS =
        Setting.text("address", "where the service is").optional();

    @Override
    public String name() {
      return right.name();
    }

    @Override
    public List<Setting<?>> settings() {
      return List.of(ADDRESS);
    }

    @Override
    public Set<Capability> capabilities() {
      return right.capabilities();
    }

    @Override
    public ElectionBackend open(BackendContext context) {
      context.settings().find(ADDRESS).ifPresent(address -> URI.create("store://[" + address));
      return right.open(context);
    }
  }

  private static BackendHarness fragile(VirtualTime time) {
    return new SimulatedHarness(time) {
      @Override
      public Outage stopOneServer() {
        return stopService();
      }
    };
  }
}
