package io.primacy.election.node.run;

import io.primacy.election.Elections;
import io.primacy.election.Interruptions;
import io.primacy.election.Renewals;
import io.primacy.election.SessionView;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Proxy;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A supervisor that confirms programs, or never answers. */
public final class AnsweringSupervisor implements AutoCloseable {

  private final ServerSocketChannel server;
  private final SupervisorConnection connection;
  private volatile boolean silent;
  private volatile Consumer<String> listener = line -> {};

  /** Listens in a directory and connects this process to itself. */
  public AnsweringSupervisor(Path directory) throws IOException {
    Path socket = directory.resolve("lifeline");
    server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket));
    Thread answers = new Thread(this::answer, "answers");
    answers.setDaemon(true);
    answers.start();
    System.setProperty(SupervisorConnection.PROPERTY, socket.toString());
    try {
      connection =
          SupervisorConnection.connect(elections(), Duration.ofSeconds(1), () -> {}).orElseThrow();
    } finally {
      System.clearProperty(SupervisorConnection.PROPERTY);
    }
  }

  /** The end of the node. */
  public SupervisorConnection connection() {
    return connection;
  }

  /** From now on it is suspended. */
  public void suspend() {
    silent = true;
  }

  /** Sets what happens when it has read a message, before it answers. */
  public void onMessage(Consumer<String> action) {
    listener = action;
  }

  private void answer() {
    try (SocketChannel channel = server.accept();
        BufferedReader lines =
            new BufferedReader(
                new InputStreamReader(
                    Channels.newInputStream(channel), StandardCharsets.US_ASCII))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        listener.accept(line);
        if (line.startsWith(SupervisorConnection.PROGRAM) && !silent) {
          String pid = line.substring(SupervisorConnection.PROGRAM.length());
          String answer = SupervisorConnection.GUARDED + pid + "\n";
          channel.write(ByteBuffer.wrap(answer.getBytes(StandardCharsets.US_ASCII)));
        }
      }
    } catch (IOException e) {
      // The test is over.
    }
  }

  private static Elections elections() {
    SessionView session =
        new SessionView(
            SessionView.State.OPEN,
            1,
            Duration.ofSeconds(9),
            Renewals.NONE,
            "",
            Optional.empty(),
            Optional.empty(),
            Interruptions.NONE,
            Duration.ZERO);
    return (Elections)
        Proxy.newProxyInstance(
            Elections.class.getClassLoader(),
            new Class<?>[] {Elections.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "runId" -> "5eed";
                  case "pulse" -> CompletableFuture.completedFuture(null);
                  case "session" -> session;
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
