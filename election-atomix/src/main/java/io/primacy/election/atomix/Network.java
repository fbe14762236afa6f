package io.primacy.election.atomix;

import static java.util.Objects.requireNonNull;

import io.atomix.cluster.ClusterMembershipEventListener;
import io.atomix.cluster.ClusterMembershipService;
import io.atomix.cluster.Member;
import io.atomix.cluster.MemberId;
import io.atomix.cluster.messaging.ClusterCommunicationService;
import io.atomix.utils.net.Address;
import io.netty.util.NetUtil;
import io.primacy.election.internal.stores.StoppedVoters;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.embedded.VoterAddress;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends Atomix's messages between voters and clients over {@link NettyTransport}. */
final class Network implements AutoCloseable {

  private static final Logger LOG = System.getLogger(Network.class.getName());
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final NettyTransport connections;
  private final StaticMembership membership;
  private final Duration defaultTimeout;
  private final Tap tap;

  private Network(
      NettyTransport connections, StaticMembership membership, Duration defaultTimeout, Tap tap) {
    this.connections = connections;
    this.membership = membership;
    this.defaultTimeout = defaultTimeout;
    this.tap = tap;
  }

  /**
   * Creates a network that listens on the local address {@code bind}. Does not wait for other
   * voters.
   *
   * @param tls empty for plain connections
   * @param defaultTimeout the time limit for an answer
   * @throws BackendException if it cannot bind the port
   */
  static Network open(
      String clusterName,
      StaticMembership membership,
      String bind,
      Optional<AtomixTls> tls,
      Duration defaultTimeout,
      EventLoop loop) {
    Network network = create(clusterName, membership, tls, defaultTimeout, loop, Tap.NONE);
    try {
      network.listen(bind);
    } catch (BackendException e) {
      network.close();
      throw e;
    }
    return network;
  }

  /**
   * Like {@link #open}, but does not listen yet.
   *
   * @param tap lets tests intercept messages; {@link Tap#NONE} in production
   */
  static Network create(
      String clusterName,
      StaticMembership membership,
      Optional<AtomixTls> tls,
      Duration defaultTimeout,
      EventLoop loop,
      Tap tap) {
    Address self = membership.getLocalMember().address();
    return new Network(
        new NettyTransport(clusterName, self, tls, loop), membership, defaultTimeout, tap);
  }

  /**
   * Listens at this address from now on.
   *
   * @throws BackendException if it cannot
   */
  void listen(String bind) {
    try {
      connections.listen(bind);
    } catch (IOException e) {
      throw cannotListen(bind, membership.getLocalMember().address().port(), e);
    }
  }

  /** Frees the port when a request with this subject arrives. Outgoing connections still work. */
  void stopListeningOnRequest(String subject) {
    connections.receive(subject, content -> connections.stopListening().thenApply(free -> content));
  }

  StaticMembership membership() {
    return membership;
  }

  /** Creates a messenger whose requests have this time limit. */
  Messenger messenger(Duration timeout) {
    return new Messenger(timeout);
  }

  Messenger messenger() {
    return messenger(defaultTimeout);
  }

  /** Sends one of Primacy's own requests to another voter. */
  CompletableFuture<byte[]> ask(MemberId recipient, String subject, byte[] payload) {
    return messenger()
        .send(subject, payload, Function.identity(), Function.identity(), recipient, null);
  }

  /** Like {@link #ask(MemberId, String, byte[])}, but for a request without content. */
  CompletableFuture<byte[]> ask(MemberId recipient, String subject, Duration requestTimeout) {
    return messenger()
        .send(
            subject,
            new byte[0],
            Function.identity(),
            Function.identity(),
            recipient,
            requestTimeout);
  }

  /**
   * Makes this voter check the identity of the voters that it connects to. Call this before the
   * first message.
   *
   * @param clusterId supplies this voter's {@link ClusterId}
   */
  void enableIdentityCheck(Supplier<String> clusterId) {
    connections.enableIdentityCheck(
        new VoterIdentity(
            membership.getLocalMember().id().id(),
            otherVoters().collect(Collectors.toMap(Member::address, voter -> voter.id().id())),
            clusterId));
  }

  /**
   * Lists the other voters that are unreachable because of TLS, DNS or their identity, with the
   * reasons; empty if there are none.
   */
  String problems() {
    return otherVoters()
        .flatMap(voter -> problem(voter.id()).map(reason -> voter.id() + ": " + reason).stream())
        .sorted()
        .collect(Collectors.joining("; "));
  }

  /**
   * Returns whether TLS prevents connections to all other voters, which lasts until an operator
   * acts.
   */
  boolean isBlockedByTls() {
    return otherVoters().findAny().isPresent()
        && otherVoters().allMatch(voter -> connections.tlsProblem(voter.address()).isPresent());
  }

  /** Returns why connections to a voter fail, such as "its name db1 has no address", if known. */
  Optional<String> problem(MemberId voter) {
    Address at = requireNonNull(membership.getMember(voter)).address();
    return connections.tlsProblem(at).or(() -> connections.addressProblem(at));
  }

  /** Checks whether so many voters' ports are closed that no majority can be running. */
  CompletionStage<Boolean> haveTooManyStopped() {
    return StoppedVoters.areTooMany(
        otherVoters().map(voter -> connections.isPortClosed(voter.address())).toList(),
        membership.voters.size());
  }

  private Stream<Member> otherVoters() {
    return membership.otherVoters().stream().map(membership.voters::get);
  }

  /** Stops listening and closes all connections. */
  @Override
  public void close() {
    try {
      connections.close().get(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.log(Level.DEBUG, "Closing the network failed", e);
    }
  }

  private static BackendException cannotListen(String bind, int port, IOException cause) {
    return new BackendException(
        "This process cannot listen at "
            + bind
            + ":"
            + port
            + ": "
            + cause.getMessage()
            + ". If this voter is already running, stop it; otherwise correct primacy.election.atomix.members,"
            + " bind or address.",
        cause);
  }

  /** Implements the part of Atomix's messaging that its Raft server and client use. */
  final class Messenger implements ClusterCommunicationService {

    private final Duration timeout;

    private Messenger(Duration timeout) {
      this.timeout = timeout;
    }

    @Override
    public <M, R> CompletableFuture<R> send(
        String subject,
        M message,
        Function<M, byte[]> encoder,
        Function<byte[], R> decoder,
        MemberId to,
        @Nullable Duration timeoutOverride) {
      Member member = membership.getMember(to);
      if (member == null) {
        return unknown(to);
      }
      try {
        byte[] content = encoder.apply(message);
        Duration requestTimeout = timeoutOverride == null ? timeout : timeoutOverride;
        return tap.onRequest(
            to,
            subject,
            message,
            requestTimeout,
            () ->
                connections
                    .sendRequest(member.address(), subject, content, requestTimeout)
                    .thenApply(decoder));
      } catch (RuntimeException e) {
        return CompletableFuture.failedFuture(e);
      }
    }

    @Override
    public <M> CompletableFuture<Void> unicast(
        String subject, M message, Function<M, byte[]> encoder, MemberId to, boolean reliable) {
      Member member = membership.getMember(to);
      if (member == null) {
        return unknown(to);
      }
      try {
        return connections.sendOneWay(member.address(), subject, encoder.apply(message));
      } catch (RuntimeException e) {
        return CompletableFuture.failedFuture(e);
      }
    }

    @Override
    public <M, R> CompletableFuture<Void> subscribe(
        String subject,
        Function<byte[], M> decoder,
        Function<M, CompletableFuture<R>> handler,
        Function<R, byte[]> encoder) {
      connections.receive(
          subject,
          content -> {
            M request = decoder.apply(content);
            return handler
                .apply(request)
                .thenApply(answer -> {
                  tap.onResponse(request, answer);
                  return encoder.apply(answer);
                });
          });
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public <M> CompletableFuture<Void> subscribe(
        String subject, Function<byte[], M> decoder, Consumer<M> handler, Executor executor) {
      connections.receive(
          subject,
          content -> {
            executor.execute(() -> handler.accept(decoder.apply(content)));
            return null;
          });
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void unsubscribe(String subject) {
      connections.removeReceiver(subject);
    }

    @Override
    public <M, R> CompletableFuture<Void> subscribe(
        String subject,
        Function<byte[], M> decoder,
        Function<M, R> handler,
        Function<R, byte[]> encoder,
        Executor executor) {
      throw unsupported();
    }

    @Override
    public <M> CompletableFuture<Void> subscribe(
        String subject,
        Function<byte[], M> decoder,
        BiConsumer<MemberId, M> handler,
        Executor executor) {
      throw unsupported();
    }

    @Override
    public <M> void broadcast(
        String subject, M message, Function<M, byte[]> encoder, boolean reliable) {
      throw unsupported();
    }

    @Override
    public <M> void broadcastIncludeSelf(
        String subject, M message, Function<M, byte[]> encoder, boolean reliable) {
      throw unsupported();
    }

    @Override
    public <M> void multicast(
        String subject,
        M message,
        Function<M, byte[]> encoder,
        Set<MemberId> members,
        boolean reliable) {
      throw unsupported();
    }

    private static <T> CompletableFuture<T> unknown(MemberId to) {
      return CompletableFuture.failedFuture(new ConnectException("there is no member " + to));
    }

    private static UnsupportedOperationException unsupported() {
      return new UnsupportedOperationException("Raft does not use this");
    }
  }

  /**
   * The configured members. Atomix's own membership service uses gossip, which can end sessions and
   * start elections. This service knows the voters from the configuration, and reads the address of
   * a client from the client's name.
   */
  static final class StaticMembership implements ClusterMembershipService {

    private static final char AT = '@';

    private final Member self;
    private final Map<MemberId, Member> voters;

    private StaticMembership(Member self, List<VoterAddress> voters) {
      this.self = self;
      this.voters =
          voters.stream()
              .map(StaticMembership::member)
              .collect(Collectors.toUnmodifiableMap(Member::id, Function.identity()));
    }

    static StaticMembership ofVoter(VoterAddress self, List<VoterAddress> voters) {
      return new StaticMembership(member(self), voters);
    }

    /**
     * Creates a client's membership. Its member id is {@code name@host:port}.
     *
     * @param name unique among all clients, even across restarts
     */
    static StaticMembership ofClient(
        String name, VoterAddress clientAddress, List<VoterAddress> voters) {
      return new StaticMembership(
          Member.member(MemberId.from(name + AT + clientAddress.where()), address(clientAddress)),
          voters);
    }

    List<MemberId> otherVoters() {
      return voters.keySet().stream().filter(id -> !id.equals(self.id())).toList();
    }

    @Override
    public Member getLocalMember() {
      return self;
    }

    @Override
    public Set<Member> getMembers() {
      Set<Member> all = new HashSet<>(voters.values());
      all.add(self);
      return all;
    }

    @Override
    public @Nullable Member getMember(MemberId id) {
      if (id.equals(self.id())) {
        return self;
      }
      Member voter = voters.get(id);
      return voter == null ? client(id) : voter;
    }

    /** Does nothing, because the members do not change. */
    @Override
    public void addListener(ClusterMembershipEventListener listener) {}

    @Override
    public void removeListener(ClusterMembershipEventListener listener) {}

    private static @Nullable Member client(MemberId id) {
      int at = id.id().indexOf(AT);
      if (at < 0) {
        return null;
      }
      try {
        VoterAddress client = VoterAddress.at("client", id.id().substring(at + 1));
        // Voters never resolve host names that a client supplies. Such a client gets no hints and
        // polls instead.
        return NetUtil.createInetAddressFromIpAddressString(client.host()) == null
            ? null
            : Member.member(id, address(client));
      } catch (IllegalArgumentException _) {
        return null; // This is not the name of a client.
      }
    }

    private static Member member(VoterAddress peer) {
      return Member.member(MemberId.from(peer.id()), address(peer));
    }

    private static Address address(VoterAddress peer) {
      return Address.from(peer.host(), peer.port());
    }

    /** Converts the voters' names to Atomix member ids. */
    static List<MemberId> ids(List<VoterAddress> voters) {
      return voters.stream().map(voter -> MemberId.from(voter.id())).toList();
    }
  }
}
