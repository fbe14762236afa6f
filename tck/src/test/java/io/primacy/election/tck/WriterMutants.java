package io.primacy.election.tck;

import static io.primacy.election.tck.WriteMutants.mutant;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.WritePurpose;
import io.primacy.election.tck.sim.VirtualTime;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Defects that depend on who writes, why, and what the writer learns. */
final class WriterMutants {

  private WriterMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant("sends no hints for renewals", time -> withoutHints(time, Silent.RENEWALS)),
        new Mutant(
            "lets the writer publish the hint after the response",
            time -> withoutHints(time, Silent.LOST_RESPONSES)),
        mutant("keeps renewals only in memory", WriterMutants::volatileRenewals),
        mutant("ties sessions to the connection of their writer", WriterMutants::ephemeral),
        mutant("is read-only for operators", WriterMutants::readOnlyForOperators),
        mutant("fails the stage of a write without a response", WriterMutants::failingStage),
        mutant("clears the array of a write", WriterMutants::clearing));
  }

  private enum Silent {
    RENEWALS,
    LOST_RESPONSES
  }

  /* The hints of some writes reach nobody. All clients share the set of their records. */
  private static BackendHarness withoutHints(VirtualTime time, Silent silent) {
    Set<String> silenced = new HashSet<>();
    return new StoreMutantHarness(
        time,
        (b, c, h) ->
            new MutantBackend(b, c) {
              @Override
              public CompletionStage<WriteOutcome> write(
                  RecordKey k, long e, byte[] v, WritePurpose purpose) {
                boolean isSilent =
                    switch (silent) {
                      case RENEWALS -> purpose == WritePurpose.RENEW_SESSION;
                      case LOST_RESPONSES -> h.suffers(c.node(), Fault.LOSE_ANSWERS);
                    };
                if (isSilent) {
                  silenced.add(c.namespace() + k);
                } else {
                  silenced.remove(c.namespace() + k);
                }
                return b.write(k, e, v);
              }

              @Override
              public Registration watch(RecordKey k, Hint hint) {
                return b.watch(
                    k,
                    version -> {
                      if (version == Hint.UNKNOWN || !silenced.contains(c.namespace() + k)) {
                        hint.mayHaveChanged(version);
                      }
                    });
              }
            });
  }

  private static ElectionBackend volatileRenewals(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      @Override
      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v, WritePurpose p) {
        if (p == WritePurpose.RENEW_SESSION) {
          h.onNextStart(() -> h.delete(c.namespace(), k));
        }
        return b.write(k, e, v);
      }
    };
  }

  private static ElectionBackend ephemeral(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    Set<RecordKey> sessions = new HashSet<>();
    return new MutantBackend(b, c) {
      @Override
      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v, WritePurpose p) {
        if (p == WritePurpose.OPEN_SESSION) {
          sessions.add(k);
        }
        return b.write(k, e, v);
      }

      @Override
      public void close() {
        super.close();
        sessions.forEach(key -> h.delete(c.namespace(), key));
      }
    };
  }

  private static ElectionBackend readOnlyForOperators(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      @Override
      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
        WriteOutcome refused = new WriteOutcome.Unknown(BackendException.refused("read-only"));
        return c.clientOnly() ? CompletableFuture.completedStage(refused) : b.write(k, e, v);
      }
    };
  }

  private static ElectionBackend failingStage(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      @Override
      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
        return b.write(k, e, v)
            .thenCompose(outcome ->
                outcome instanceof WriteOutcome.Unknown unknown
                        && h.suffers(c.node(), Fault.RESET_CONNECTIONS)
                    ? CompletableFuture.failedStage(unknown.cause())
                    : CompletableFuture.completedStage(outcome));
      }
    };
  }

  private static ElectionBackend clearing(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      @Override
      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
        byte[] copy = v.clone();
        if (v.length > 1_000) {
          Arrays.fill(v, (byte) 0);
        }
        return b.write(k, e, copy);
      }
    };
  }
}
