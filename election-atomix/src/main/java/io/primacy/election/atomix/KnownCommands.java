package io.primacy.election.atomix;

import io.atomix.core.map.impl.DefaultAtomicMapService;
import io.atomix.primitive.operation.OperationId;
import io.atomix.primitive.operation.Operations;
import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.protocols.raft.storage.log.entry.CommandEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The Raft log commands that this version of Primacy can apply. Atomix would silently skip an
 * unknown command, and this voter's records would then diverge from those of newer voters that know
 * the command.
 *
 * <p>So a later version must give a new name to each command that this one would apply differently.
 * A known command that cannot be read has no effect in any version.
 */
final class KnownCommands {

  private static final Set<String> NAMES =
      Operations.getOperationMap(DefaultAtomicMapService.class).keySet().stream()
          .map(OperationId::id)
          .collect(Collectors.toUnmodifiableSet());

  private KnownCommands() {}

  static boolean isKnown(PrimitiveOperation operation) {
    return NAMES.contains(operation.id().id());
  }

  /** Describes why this version cannot apply a log entry; empty if it can. */
  static Optional<String> problem(RaftLogEntry entry) {
    return entry instanceof CommandEntry command && !isKnown(command.operation())
        ? Optional.of(
            "has the command "
                + command.operation().id().id()
                + ", which only a newer version of Primacy knows")
        : Optional.empty();
  }
}
