package io.primacy.election.atomix;

import io.atomix.primitive.operation.OperationId;
import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.primitive.service.ServiceConfig;
import io.atomix.utils.serializer.Serializer;

/** Encodes the operations on Atomix's {@code AtomicMap} that this store uses. */
final class MapOperations {

  private static final Serializer SERIALIZER = KnownTypes.MAP;

  private MapOperations() {}

  /** Returns the configuration with which Atomix creates the map. */
  static byte[] config() {
    return SERIALIZER.encode(new ServiceConfig());
  }

  static PrimitiveOperation readOperation(String path) {
    return query("get", path);
  }

  /** Writes if the entry has the expected version, where 0 means that there is no entry. */
  static PrimitiveOperation writeOperation(String path, long expected, byte[] value) {
    // The last argument of putIfAbsentWithTtl is the time to live; 0 means no expiry.
    return expected == 0
        ? command("putIfAbsentWithTtl", path, value, 0L)
        : command("replaceVersion", path, expected, value);
  }

  /** Requests an event for each change. */
  static PrimitiveOperation listen() {
    return command("listen");
  }

  private static PrimitiveOperation command(String name, Object... arguments) {
    return PrimitiveOperation.operation(OperationId.command(name), SERIALIZER.encode(arguments));
  }

  static PrimitiveOperation query(String name, Object... arguments) {
    return PrimitiveOperation.operation(OperationId.query(name), SERIALIZER.encode(arguments));
  }
}
