package io.primacy.election.zookeeper;

import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.spi.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.X509Exception;

/**
 * Asks each server of the connect string for its role. It uses the command {@code srvr}, which
 * servers allow by default, and which needs neither a session nor a majority.
 *
 * @param limit how long a server has to answer
 */
record ServerSurvey(String connect, ZKClientConfig config, Duration limit, EventLoop loop) {

  private static final Pattern MODE = Pattern.compile("(?m)^Mode: (\\S+)");
  private static final int LONGEST_ANSWER = 4096;

  /** Leaves out observers, because they do not vote. Never fails. */
  CompletableFuture<List<VoterStatus>> run() {
    List<InetSocketAddress> servers =
        new ConnectStringParser(connect).getServerAddresses().stream().distinct().toList();
    List<CompletableFuture<Optional<VoterStatus>>> answers =
        servers.stream().map(server -> ask(server, servers.size())).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> answers.stream().flatMap(answer -> answer.join().stream()).toList());
  }

  private CompletableFuture<Optional<VoterStatus>> ask(InetSocketAddress server, int servers) {
    String name = server.getHostString() + ":" + server.getPort();
    CompletableFuture<Optional<VoterStatus>> answer = new CompletableFuture<>();
    loop.schedule(limit, () -> answer.complete(status(name, State.UNREACHABLE, "")));
    Runnable request =
        () -> {
          try {
            answer.complete(judge(name, send(server), servers));
          } catch (UnknownHostException e) {
            answer.complete(status(name, State.UNREACHABLE, "its name has no address"));
          } catch (IOException | X509Exception e) {
            answer.complete(status(name, State.UNREACHABLE, String.valueOf(e.getMessage())));
          }
        };
    ZookeeperThreads.daemon("zookeeper-survey", request).start();
    return answer;
  }

  private String send(InetSocketAddress server) throws IOException, X509Exception {
    int millis = Math.toIntExact(Math.max(1, limit.toMillis()));
    try (ClientX509Util tls = new ClientX509Util();
        Socket socket =
            config.getBoolean(ZKClientConfig.SECURE_CLIENT)
                ? tls.createSSLContextAndOptions(config).createSSLSocket()
                : new Socket()) {
      socket.connect(new InetSocketAddress(server.getHostString(), server.getPort()), millis);
      socket.setSoTimeout(millis);
      socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readNBytes(LONGEST_ANSWER), StandardCharsets.UTF_8);
    }
  }

  /** Interprets the answer of one of this many servers. Empty for an observer. */
  static Optional<VoterStatus> judge(String name, String answer, int servers) {
    Matcher line = MODE.matcher(answer);
    String mode = line.find() ? line.group(1) : "";
    if (mode.equals("read-only") || answer.contains("not currently serving")) {
      return status(name, State.NOT_READY, "it is not part of a majority");
    }
    return switch (mode) {
      case "observer" -> Optional.empty();
      case "leader", "follower" -> status(name, State.UP_TO_DATE, "");
      case "standalone" ->
          servers == 1
              ? status(name, State.UP_TO_DATE, "")
              : status(
                  name, State.NOT_READY, "it runs standalone, and shares no data with the others");
      default ->
          status(name, State.UNKNOWN, "it does not answer srvr; check its 4lw.commands.whitelist");
    };
  }

  private static Optional<VoterStatus> status(String name, State state, String detail) {
    return Optional.of(new VoterStatus(name, state, detail));
  }
}
