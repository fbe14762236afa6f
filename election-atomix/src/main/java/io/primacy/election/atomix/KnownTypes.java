package io.primacy.election.atomix;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import io.atomix.core.map.AtomicMapType;
import io.atomix.core.map.impl.DefaultAtomicMapService;
import io.atomix.primitive.service.PrimitiveService;
import io.atomix.primitive.service.ServiceConfig;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.utils.serializer.Namespace;
import io.atomix.utils.serializer.Serializer;
import java.lang.invoke.VarHandle;

/**
 * A hardened serializer for Atomix's Kryo format. It creates only types that Atomix registers, and
 * allocates no more memory than the size of the message justifies.
 *
 * <p>Atomix's own serializer also accepts the name of a class, which it loads and may initialise
 * before it refuses it. It also allocates an array of any length that a message announces, so a
 * seven-byte message can crash the process.
 */
final class KnownTypes implements Serializer {

  /** For messages between voters and clients. */
  static final Serializer PROTOCOL = new KnownTypes(RaftNamespaces.RAFT_PROTOCOL);

  /** For operations on the map, which are the content of such messages. */
  static final Serializer MAP = new KnownTypes(AtomicMapType.instance().namespace());

  private static final int MAX_DEPTH = 30;

  private final Namespace types;

  private KnownTypes(Namespace types) {
    this.types = withoutClassLoading(types);
  }

  @Override
  public <T> byte[] encode(T object) {
    return types.serialize(object);
  }

  /**
   * Reads an object.
   *
   * @throws KryoException if it contains a type that is not registered, or is damaged
   */
  @Override
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Atomix's signature.
  public <T> T decode(byte[] bytes) {
    return types.run(kryo -> {
      kryo.setMaxDepth(MAX_DEPTH);
      return (T) kryo.readClassAndObject(new WholeMessage(bytes));
    });
  }

  private static Namespace withoutClassLoading(Namespace types) {
    return Namespace.builder().setClassLoader(new NoClasses()).register(types).build();
  }

  /** Refuses to load the class that a message names. */
  private static final class NoClasses extends ClassLoader {

    NoClasses() {
      super(null);
    }

    /* Does not throw ClassNotFoundException, because Kryo would then try another loader. */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) {
      throw new KryoException("A message contains the name of a class, not a registered type");
    }
  }

  /** A complete message. It cannot contain more elements than it has bytes. */
  private static final class WholeMessage extends Input {

    /** Added to the bound, because type ids are read like lengths, even in tiny messages. */
    private static final int MAX_TYPE_ID = 1000;

    WholeMessage(byte[] bytes) {
      super(bytes);
    }

    /*
     * Used for array and collection lengths, type ids and back references, so it is bounded.
     */
    @Override
    public int readVarInt(boolean positive) {
      int number = super.readVarInt(positive);
      return positive ? requirePlausible(number) : number;
    }

    /*
     * Used for ordinary numbers, so it is not bounded.
     */
    @Override
    public int readInt(boolean positive) {
      return super.readVarInt(positive);
    }

    /*
     * Used for the lengths of immutable collections, so it is bounded.
     */
    @Override
    public int readInt() {
      return requirePlausible(super.readInt());
    }

    @Override
    public String readString() {
      int start = position;
      int next = readByte();
      // A non-ASCII string starts with its length, of which this byte holds six bits.
      if (next < 0) {
        long length = next & 0x3F;
        boolean more = (next & 0x40) != 0;
        for (int shift = 6; more && shift <= 27; shift += 7) {
          next = readByte();
          length |= (next & 0x7FL) << shift;
          more = next < 0;
        }
        requirePlausible(length);
      }
      position = start;
      return super.readString();
    }

    private int requirePlausible(long number) {
      if (number < 0 || number > limit + MAX_TYPE_ID) {
        throw new KryoException("A message of " + limit + " bytes announces " + number + " parts");
      }
      return (int) number;
    }
  }

  /** The voters' map type, which deserializes commands and snapshots with the same safeguards. */
  static final class MapType extends AtomicMapType<Object, Object> {

    @Override
    public Namespace namespace() {
      return withoutClassLoading(super.namespace());
    }

    @Override
    public PrimitiveService newService(ServiceConfig config) {
      return new MapService();
    }
  }

  private static final class MapService extends DefaultAtomicMapService {

    private final Serializer hardenedSerializer;

    MapService() {
      Serializer library = super.serializer();
      VarHandle types = LogReaders.field(library.getClass(), "val$namespace", Namespace.class);
      this.hardenedSerializer = new SharedEvents(new KnownTypes((Namespace) types.get(library)));
    }

    @Override
    public Serializer serializer() {
      return hardenedSerializer;
    }
  }
}
