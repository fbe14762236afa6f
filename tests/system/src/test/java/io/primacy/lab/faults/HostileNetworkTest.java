package io.primacy.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Timing;
import io.primacy.lab.cluster.EmbeddedCluster;
import io.primacy.lab.cluster.EmbeddedStore;
import io.primacy.testing.NeedsLinux;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Voters of JGroups-raft and nodes keep working under several attacks at the same time and from
 * other addresses. Some attackers have valid certificates.
 */
@Timeout(value = 400, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("soak")
@NeedsLinux("loopback addresses besides 127.0.0.1")
class HostileNetworkTest {

  private static final Duration DURATION = Duration.ofMinutes(2);
  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(3));
  private static final String PASSWORD = "not a secret";
  private static final String OUTSIDER = "127.0.0.2";
  private static final String READER = "127.0.0.3";
  private static final String WRITER = "127.0.0.4";
  private static final Charset US_ASCII = StandardCharsets.US_ASCII;

  /** The compiler options of ./primacy run, because TLS is much slower with those of tests. */
  private static final List<String> AS_SERVICE = List.of("-XX:TieredStopAtLevel=4");

  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  @TempDir Path directory;

  private final Map<String, AtomicInteger> done = new LinkedHashMap<>();
  private final List<Thread> attackers = new ArrayList<>();
  private volatile boolean over;

  /** One round of an attack, with connections that are closed after it. */
  private interface Attack {
    void run(List<Socket> sockets) throws Exception;
  }

  @Test
  void theLeaderKeepsItsLeaseAndTheLogNamesTheAttackers() throws Exception {
    makeCertificates();
    Map<String, String> keys =
        Map.of(
            "tls-keystore",
            file("voter").toString(),
            "tls-keystore-password",
            PASSWORD,
            "tls-truststore",
            file("trusted").toString(),
            "tls-truststore-password",
            PASSWORD);
    try (EmbeddedCluster cluster =
        new EmbeddedCluster(directory, EmbeddedStore.Provider.RAFT, TIMING, keys, AS_SERVICE)) {
      String leader = cluster.startAll();
      attackAll(cluster);

      int probes = 0;
      long end = System.nanoTime() + DURATION.toNanos();
      while (System.nanoTime() < end) {
        assertEquals(200, ask(cluster.uri(leader, "/live")));
        probes++;
        Thread.sleep(1000);
      }
      String state = "leading: " + cluster.leader() + ", tokens: " + cluster.tokens();
      stop();

      assertEquals("leading: " + leader + ", tokens: " + cluster.tokens().subList(0, 1), state);
      assertThat(probes).as(() -> "The leader answered too slowly: " + done).isGreaterThan(20);
      done.forEach((attack, rounds) ->
          assertThat(rounds.get()).as(attack + " was never carried out").isGreaterThan(0));
      String log = Files.readString(directory.resolve(leader + ".log"));
      for (String refused :
          List.of(
              "Refused a connection from " + OUTSIDER,
              "Refused a connection from " + READER,
              "Refused a write from " + READER,
              "Closed an HTTP connection from " + OUTSIDER)) {
        assertThat(log).as(() -> "Expected '" + refused + "' in\n" + log).contains(refused);
      }
    }
  }

  /*
   * Attackers run at the lowest priority, so that they do not take processor time from the voters. On
   * Linux, a thread passes its priority on to the threads that it starts.
   */
  private void attackAll(EmbeddedCluster cluster) throws Exception {
    FutureTask<Integer> begin =
        new FutureTask<>(() -> {
          Path self = Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName();
          int status =
              new ProcessBuilder("renice", "-n", "19", "-p", self.toString()).start().waitFor();
          for (String name : EmbeddedCluster.ALL) {
            attack(cluster, name);
          }
          return status;
        });
    new Thread(begin, "attackers").start();
    assertEquals(0, begin.get(), "of renice");
  }

  private void attack(EmbeddedCluster cluster, String name) throws Exception {
    int voters = cluster.port(name);
    int clients = voters + 1;
    SSLContext reader = context("reader");
    SSLContext writer = context("writer");
    begin(
        "silent connections",
        sockets -> {
          for (int i = 0; i < 100; i++) {
            connect(sockets, OUTSIDER, i % 2 == 0 ? voters : clients);
          }
          Thread.sleep(1000);
        });
    begin(
        "large announced messages",
        sockets -> {
          for (int i = 0; i < 50; i++) {
            DataOutputStream out = out(connect(sockets, OUTSIDER, i % 2 == 0 ? voters : clients));
            out.writeInt(100_000_000);
            out.write(new byte[1000]);
            out.flush();
          }
        });
    begin(
        "slow HTTP requests",
        sockets -> {
          for (int i = 0; i < 150; i++) {
            Socket socket = connect(sockets, OUTSIDER, cluster.uri(name, "/").getPort());
            socket.getOutputStream().write("GET /live HTTP/1.1\r\nX: ".getBytes(US_ASCII));
          }
          Thread.sleep(1000);
        });
    begin(
        "a reader that does not read the responses",
        sockets -> {
          DataOutputStream out = greeted(sockets, reader, READER, clients);
          for (int i = 0; i < 100_000; i++) {
            long floor = i % 2 == 0 ? Long.MAX_VALUE : 0;
            send(out, 'r', content -> read(content, floor));
          }
        });
    begin(
        "a reader that writes",
        sockets -> {
          DataOutputStream out = greeted(sockets, reader, READER, clients);
          for (int i = 0; i < 100; i++) {
            String path = "demo/elections/r" + i;
            send(out, 'w', content -> write(content, path, new byte[100]));
          }
          out.flush();
          Thread.sleep(100);
        });
    begin(
        "a reader that connects as a voter",
        sockets -> {
          Socket socket = secure(connect(sockets, READER, voters), reader);
          socket.getOutputStream().write(new byte[100]);
          Thread.sleep(100);
        });
    AtomicInteger number = new AtomicInteger();
    begin(
        "a writer that fills the store",
        sockets -> {
          DataOutputStream out = greeted(sockets, writer, WRITER, clients);
          for (int i = 0; i < 10; i++) {
            String path = "demo/elections/" + name + number.incrementAndGet();
            send(out, 'w', content -> write(content, path, new byte[60_000]));
          }
          out.flush();
          Thread.sleep(100);
        });
  }

  private void begin(String what, Attack attack) {
    AtomicInteger rounds = done.computeIfAbsent(what, key -> new AtomicInteger());
    Thread thread =
        new Thread(
            () -> {
              while (!over) {
                List<Socket> sockets = new ArrayList<>();
                try {
                  attack.run(sockets);
                } catch (Exception e) {
                  // The attack was refused, as expected.
                } finally {
                  sockets.forEach(HostileNetworkTest::close);
                }
                rounds.incrementAndGet();
              }
            },
            what);
    thread.setDaemon(true);
    thread.start();
    attackers.add(thread);
  }

  private void stop() throws InterruptedException {
    over = true;
    for (Thread attacker : attackers) {
      attacker.interrupt();
      attacker.join();
    }
  }

  private static Socket connect(List<Socket> sockets, String from, int port) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.bind(new InetSocketAddress(from, 0));
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 2000);
    return socket;
  }

  private static Socket secure(Socket plain, SSLContext context) throws IOException {
    return context.getSocketFactory().createSocket(plain, "127.0.0.1", plain.getPort(), true);
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static DataOutputStream out(Socket socket) throws IOException {
    return new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
  }

  /* The format is defined in the class Frame of election-raft. */
  private static DataOutputStream greeted(
      List<Socket> sockets, SSLContext context, String from, int port) throws Exception {
    DataOutputStream out = out(secure(connect(sockets, from, port), context));
    send(
        out,
        'h',
        content -> {
          content.write("PRIMACY1".getBytes(US_ASCII));
          content.writeUTF("primacy");
        });
    return out;
  }

  private interface Content {
    void writeTo(DataOutputStream out) throws IOException;
  }

  private static void send(DataOutputStream out, char kind, Content content) throws IOException {
    ByteArrayOutputStream frame = new ByteArrayOutputStream();
    frame.write(kind);
    content.writeTo(new DataOutputStream(frame));
    out.writeInt(frame.size());
    frame.writeTo(out);
  }

  private static void read(DataOutputStream content, long floor) throws IOException {
    content.writeLong(1);
    content.writeUTF("demo/elections/ledger");
    content.writeLong(floor);
  }

  private static void write(DataOutputStream content, String path, byte[] value)
      throws IOException {
    content.writeLong(System.nanoTime());
    content.writeLong(1);
    content.writeUTF(path);
    content.writeLong(0);
    content.writeInt(value.length);
    content.write(value);
    content.writeBoolean(false); // Not a renewal.
  }

  private static int ask(URI uri) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(5)).build();
    return CLIENT.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  private void makeCertificates() throws Exception {
    String page = Files.readString(Path.of("..", "..", "docs", "operate", "security.md"));
    String commands = page.substring(page.indexOf("keytool"), page.indexOf("certificate n1"));
    for (String role : List.of("voter", "writer", "reader")) {
      commands += "certificate " + role + " " + role + "\n";
    }
    Path log = directory.resolve("certificates.log");
    ProcessBuilder bash =
        new ProcessBuilder("bash", "-euo", "pipefail", "-c", commands)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    bash.environment().put("PRIMACY_KEYSTORE_PASSWORD", PASSWORD);
    bash.environment().put("CA_PASSWORD", "of the authority");
    int status = bash.start().waitFor();
    assertEquals(0, status, Files.readString(log));
  }

  private SSLContext context(String owner) throws Exception {
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(load(owner), PASSWORD.toCharArray());
    TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
    trusted.init(load("trusted"));
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
    return context;
  }

  private KeyStore load(String name) throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(file(name))) {
      store.load(in, PASSWORD.toCharArray());
    }
    return store;
  }

  private Path file(String name) {
    return directory.resolve(name + ".p12");
  }
}
