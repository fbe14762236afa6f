package io.primacy.election.tck;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BlockingBackend;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A store that writes to whichever Redis server calls itself the primary. */
record RedisStore(boolean readsFromReplica) implements ElectionProvider {

  private static final Setting<List<String>> SERVERS = Setting.list("servers", "the servers");
  private static final String WRITE =
      """
      if (redis.call('HGET', KEYS[1], 'version') or '0') ~= ARGV[1] then return 0 end
      local version = redis.call('INCR', KEYS[2])
      redis.call('HSET', KEYS[1], 'version', version, 'value', ARGV[2])
      return version\
      """;

  @Override
  public String name() {
    return "redis";
  }

  @Override
  public List<Setting<?>> settings() {
    return List.of(SERVERS);
  }

  @Override
  public Set<Capability> capabilities() {
    return Set.of(Capability.values());
  }

  @Override
  public ElectionBackend open(BackendContext context) {
    return new BlockingBackend(
        context,
        "Redis",
        Duration.ofMillis(100),
        () -> {
          Wire primary = find("master", context);
          try {
            return new Records(primary, readsFromReplica ? find("slave", context) : primary);
          } catch (IOException e) {
            primary.close();
            throw e;
          }
        });
  }

  private static Wire find(String role, BackendContext context) throws IOException {
    IOException none = new IOException("No server has the role " + role);
    for (String address : context.settings().get(SERVERS)) {
      int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
      try (Wire probe = new Wire(port, context.callTimeout().dividedBy(3))) {
        if (probe.call("ROLE").get(0).equals(role)) {
          return new Wire(port, context.callTimeout());
        }
      } catch (IOException e) {
        none.addSuppressed(e);
      }
    }
    throw none;
  }

  private record Records(Wire writer, Wire reader) implements BlockingBackend.RecordConnection {

    @Override
    public Map<String, StoredRecord> read(Collection<String> paths) throws IOException {
      Map<String, StoredRecord> records = new HashMap<>();
      for (String path : paths) {
        List<String> row = reader.call("HMGET", path, "version", "value");
        if (!row.isEmpty()) {
          byte[] value = Base64.getDecoder().decode(row.get(1));
          records.put(path, new StoredRecord(Long.parseLong(row.get(0)), value));
        }
      }
      return records;
    }

    @Override
    public Map<String, Long> write(Collection<BlockingBackend.Write> writes) throws IOException {
      Map<String, Long> versions = new HashMap<>();
      for (BlockingBackend.Write write : writes) {
        String expected = Long.toString(write.expectedVersion());
        String value = Base64.getEncoder().encodeToString(write.value());
        String version =
            writer.call("EVAL", WRITE, "2", write.path(), "counter", expected, value).get(0);
        if (!version.equals("0")) {
          versions.put(write.path(), Long.parseLong(version));
        }
      }
      return versions;
    }

    @Override
    public void close() {
      writer.close();
      reader.close();
    }
  }

  /** Enough of Redis's protocol for values without line breaks. */
  static final class Wire implements AutoCloseable {

    private final Socket socket;
    private final BufferedReader in;

    Wire(int port, Duration timeout) throws IOException {
      socket = new Socket(InetAddress.getLoopbackAddress(), port);
      socket.setSoTimeout((int) timeout.toMillis());
      socket.setTcpNoDelay(true);
      in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
    }

    /** Returns the values of the reply, without nesting and nulls. */
    List<String> call(String... words) throws IOException {
      StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
      for (String word : words) {
        request.append("$" + word.length() + "\r\n" + word + "\r\n");
      }
      socket.getOutputStream().write(request.toString().getBytes(ISO_8859_1));
      List<String> values = new ArrayList<>();
      for (int open = 1; open > 0; open--) {
        String line = line();
        switch (line.charAt(0)) {
          case '-' -> throw new IOException(line);
          case '*' -> open += Integer.parseInt(line.substring(1));
          case '$' -> values.addAll(line.equals("$-1") ? List.of() : List.of(line()));
          default -> values.add(line.substring(1));
        }
      }
      return values;
    }

    private String line() throws IOException {
      String line = in.readLine();
      if (line == null) {
        throw new EOFException("Redis closed the connection");
      }
      return line;
    }

    @Override
    public void close() {
      try {
        socket.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
