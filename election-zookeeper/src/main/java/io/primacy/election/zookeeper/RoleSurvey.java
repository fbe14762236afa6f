package io.primacy.election.zookeeper;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.internal.stores.DaemonThreads;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.zookeeper.ServerAnswer.Role;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.X509Exception;

/**
 * Asks each server of the connect string for its role. It uses the command {@code srvr}, which
 * servers allow by default, and which needs neither a session nor a majority.
 *
 * @param timeout how long a server has to answer
 */
record RoleSurvey(
    List<InetSocketAddress> servers, ZKClientConfig config, Duration timeout, EventLoop loop) {

  private static final String NO_THREAD_MESSAGE = "this process cannot create a thread to ask it";
  private static final Pattern MODE = Pattern.compile("(?m)^Mode: (\\S+)");
  private static final int MAX_RESPONSE_BYTES = 4096;

  RoleSurvey {
    servers = servers.stream().distinct().toList();
  }

  /**
   * The result of sending {@code srvr} to one server.
   *
   * @param text the server's output, or the reason why the server was not reached
   */
  record Answer(String server, boolean reached, String text) {

    private Role role() {
      if (isStandalone()) {
        return Role.STANDALONE;
      }
      return isInQuorum() ? Role.MEMBER : Role.UNKNOWN;
    }

    private boolean isStandalone() {
      return mode().equals("standalone");
    }

    private boolean isInQuorum() {
      return List.of("leader", "follower", "observer").contains(mode());
    }

    private boolean lacksQuorum() {
      return mode().equals("read-only") || text.contains("not currently serving");
    }

    private String mode() {
      Matcher line = MODE.matcher(text);
      return reached && line.find() ? line.group(1) : "";
    }
  }

  /** Queries all servers, and returns the status of each voter. The future never fails. */
  CompletableFuture<List<VoterStatus>> run() {
    List<CompletableFuture<Answer>> answers = servers.stream().map(this::queryWithTimeout).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> toVoterStatus(answers.stream().map(CompletableFuture::join).toList()));
  }

  boolean hasMultipleServers() {
    return servers.size() > 1;
  }

  /**
   * Returns the role of a server. If it is the only listed server, it counts as a member without
   * being queried. The future never fails. The timeout applies separately to connecting and
   * reading, but not to DNS, which has its own timeout.
   */
  CompletableFuture<Role> roleOf(InetSocketAddress server) {
    return hasMultipleServers()
        ? query(server).thenApply(Answer::role)
        : completedFuture(Role.MEMBER);
  }

  static String hostAndPort(InetSocketAddress server) {
    return server.getHostString() + ":" + server.getPort();
  }

  private CompletableFuture<Answer> queryWithTimeout(InetSocketAddress server) {
    CompletableFuture<Answer> answer = query(server);
    loop.schedule(
        timeout,
        () -> answer.complete(new Answer(hostAndPort(server), /* reached= */ false, "timed out")));
    return answer;
  }

  private CompletableFuture<Answer> query(InetSocketAddress server) {
    String name = hostAndPort(server);
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    Runnable request =
        () -> {
          try {
            answer.complete(new Answer(name, /* reached= */ true, sendSrvr(server)));
          } catch (UnknownHostException _) {
            answer.complete(new Answer(name, /* reached= */ false, "its name has no address"));
          } catch (IOException | X509Exception | RuntimeException e) {
            answer.complete(new Answer(name, /* reached= */ false, String.valueOf(e.getMessage())));
          }
        };
    try {
      DaemonThreads.create("zookeeper-survey", request).start();
    } catch (OutOfMemoryError noThread) {
      answer.complete(new Answer(name, /* reached= */ false, NO_THREAD_MESSAGE));
    }
    return answer;
  }

  private String sendSrvr(InetSocketAddress server) throws IOException, X509Exception {
    int timeoutMillis = Math.toIntExact(Math.max(1, timeout.toMillis()));
    try (ClientX509Util tls = new ClientX509Util();
        Socket socket =
            config.getBoolean(ZKClientConfig.SECURE_CLIENT)
                ? tls.createSSLContextAndOptions(config).createSSLSocket()
                : new Socket()) {
      socket.connect(
          server.isUnresolved()
              ? new InetSocketAddress(server.getHostString(), server.getPort())
              : server,
          timeoutMillis);
      socket.setSoTimeout(timeoutMillis);
      socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
      return new String(
          socket.getInputStream().readNBytes(MAX_RESPONSE_BYTES), StandardCharsets.UTF_8);
    }
  }

  /** Converts the responses to the status of each voter. Omits observers, which do not vote. */
  static List<VoterStatus> toVoterStatus(List<Answer> answers) {
    List<Answer> voters = answers.stream().filter(each -> !each.mode().equals("observer")).toList();
    List<VoterStatus> statuses = new ArrayList<>();
    voters.forEach(voter -> statuses.add(toVoterStatus(voter, voters)));
    if (voters.stream().allMatch(voter -> voter.mode().equals("follower"))) {
      statuses.add(
          new VoterStatus("the ensemble's leader", State.UNKNOWN, "connect does not list it"));
    }
    return List.copyOf(statuses);
  }

  private static VoterStatus toVoterStatus(Answer answer, List<Answer> all) {
    String name = answer.server();
    String mode = answer.mode();
    if (answer.text().equals(NO_THREAD_MESSAGE)) {
      return new VoterStatus(name, State.UNKNOWN, NO_THREAD_MESSAGE);
    }
    if (!answer.reached()) {
      // Up to three servers are assumed to be voters, since fewer voters tolerate no failure.
      String caveat = all.size() > 3 ? "; counted as a voter, although it may be an observer" : "";
      return new VoterStatus(name, State.UNREACHABLE, answer.text() + caveat);
    }
    if (answer.lacksQuorum()) {
      return new VoterStatus(name, State.NOT_READY, "it is not part of a majority");
    }
    if (answer.isStandalone() && all.size() > 1) {
      return new VoterStatus(
          name, State.NOT_READY, "it runs standalone, and shares no data with the others");
    }
    if (mode.equals("leader")
        && all.stream().filter(each -> each.mode().equals(mode)).count() > 1) {
      return new VoterStatus(
          name,
          State.NOT_READY,
          "another server leads too; check that connect lists one ensemble, and each server once");
    }
    return List.of("leader", "follower", "standalone").contains(mode)
        ? new VoterStatus(name, State.UP_TO_DATE, "")
        : new VoterStatus(
            name, State.UNKNOWN, "it does not answer srvr; check its 4lw.commands.whitelist");
  }
}
