package io.primacy.election.atomix;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.impl.RaftServiceManager;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.TimestampedEntry;
import io.atomix.utils.concurrent.ThreadContext;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.Environment;
import io.primacy.voters.seeded.ObservedVoter;
import io.primacy.voters.seeded.Probe;
import io.primacy.voters.seeded.Topic;
import io.primacy.voters.seeded.TornWrite;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.zip.CRC32;

/** A real voter whose messages pass through a {@link Probe}. */
final class TappedVoter implements ObservedVoter, Tap {

  private final Probe probe;
  private final AtomixBackend backend;
  private final Set<Runnable> whenBroken = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<RaftContext> opened = new CompletableFuture<>();

  TappedVoter(Probe probe, Map<String, String> settings) {
    this.probe = probe;
    this.backend =
        AtomixBackend.open(
            new BackendContext(
                "test",
                probe.voter(),
                TestVoters.checked(settings),
                TestVoters.LEASE,
                TestVoters.LEASE,
                Environment.system()),
            this);
    hurrySnapshots(backend.voter().raft().getServiceManager());
    opened.complete(backend.voter().raft());
  }

  /* The library waits ten seconds before it completes a snapshot, and few runs last that long. */
  private static void hurrySnapshots(RaftServiceManager services) {
    ThreadContext real = services.executor();
    InvocationHandler hurried =
        (proxy, method, arguments) -> {
          if (method.getName().equals("schedule") && arguments[0] instanceof Duration delay) {
            arguments[0] = delay.dividedBy(50);
          }
          return method.invoke(real, arguments);
        };
    try {
      Field thread = RaftServiceManager.class.getDeclaredField("stateContext");
      thread.setAccessible(true);
      thread.set(
          services,
          Proxy.newProxyInstance(
              ThreadContext.class.getClassLoader(), new Class<?>[] {ThreadContext.class}, hurried));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Atomix 3.1.12 is required", e);
    }
  }

  @Override
  public ElectionBackend backend() {
    return backend;
  }

  @Override
  public boolean isAdmitted() {
    return backend.voter().isUpToDate();
  }

  @Override
  public void stallDisk(CompletableFuture<?> until) {
    SlowDisk disk = new SlowDisk();
    disk.delay(backend);
    until.thenRun(disk::close);
  }

  @Override
  public void breakConnections() {
    whenBroken.forEach(Runnable::run);
  }

  @Override
  public void append(Path log, TornWrite write) throws IOException {
    Optional<Path> last =
        Segments.files(log, AtomixVoter.GROUP).stream()
            .max(
                Comparator.comparingLong(
                    file -> Long.parseLong(file.getFileName().toString().replaceAll("\\D", ""))));
    ByteBuffer segment =
        ByteBuffer.wrap(last.isEmpty() ? new byte[0] : Files.readAllBytes(last.get()));
    int end = Segments.FIRST_ENTRY_OFFSET;
    while (Segments.hasEntryAt(segment, end)) {
      end += Segments.HEADER_BYTES + segment.getInt(end);
    }
    byte[] content = write.content();
    CRC32 checksum = new CRC32();
    checksum.update(content);
    ByteBuffer entry = ByteBuffer.allocate(Segments.HEADER_BYTES + content.length);
    entry.putInt(content.length).putInt((int) checksum.getValue()).put(content);
    int used = Segments.usedLength(segment);
    if (used > 0 && used <= end && end + entry.limit() <= segment.limit()) {
      write.write(last.get(), end, entry.array());
    }
  }

  /* A lost request or answer times out, as on a connection that is then replaced. */
  @Override
  public <R> CompletableFuture<R> onRequest(
      MemberId whom,
      String subject,
      Object request,
      Duration limit,
      Supplier<CompletableFuture<R>> send) {
    if (whom.id().equals(probe.voter())) {
      return send.get();
    }
    observe(request);
    CompletableFuture<R> answer = new CompletableFuture<>();
    Runnable fail = () -> answer.completeExceptionally(new ConnectException("broken by a test"));
    whenBroken.add(fail);
    answer
        .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((value, error) -> whenBroken.remove(fail));
    Topic topic = topic(subject);
    BiConsumer<R, Throwable> reply =
        (value, error) -> {
          if (error == null) {
            probe.transmit(whom.id(), probe.voter(), topic, () -> answer.complete(value));
          } else {
            answer.completeExceptionally(error);
          }
        };
    probe.transmit(probe.voter(), whom.id(), topic, () -> send.get().whenComplete(reply));
    return answer;
  }

  /* The library sends these requests on the thread that owns the log. */
  private void observe(Object request) {
    if (request instanceof VoteRequest vote) {
      probe.votes(vote.term(), probe.voter(), vote.lastLogIndex());
    } else if (request instanceof AppendRequest
        || request instanceof ConfigureRequest
        || request instanceof InstallRequest) {
      probe.leads(raft().getTerm(), raft().getLogWriter().getLastIndex(), this::entry);
      reportCommits();
    }
  }

  @Override
  public void onResponse(Object request, Object answer) {
    if (request instanceof VoteRequest vote && ((VoteResponse) answer).voted()) {
      probe.votes(vote.term(), vote.candidate().id(), raft().getLogWriter().getLastIndex());
    } else if (request instanceof AppendRequest append
        && answer instanceof AppendResponse response
        && response.succeeded()) {
      // The answer to a heartbeat promises nothing about entries that are already committed.
      boolean promises =
          !append.entries().isEmpty()
              || response.lastLogIndex() > Math.max(append.commitIndex(), raft().getCommitIndex());
      probe.acknowledges(append.term(), promises ? response.lastLogIndex() : 0);
      raft().getThreadContext().execute(this::reportCommits);
    }
  }

  private void reportCommits() {
    probe.hasCommitted(raft().getTerm(), raft().getCommitIndex(), this::entry);
    raft().compact(); // Few runs last until the library's own timer has led to a snapshot.
  }

  private Optional<String> entry(long index) {
    try (RaftLogReader reader = raft().getLog().openReader(index)) {
      return reader.getNextIndex() == index
              && reader.hasNext()
              && reader.next().entry() instanceof TimestampedEntry entry
          ? Optional.of(
              entry.term() + "/" + entry.timestamp() + "/" + entry.getClass().getSimpleName())
          : Optional.empty();
    }
  }

  /* The first messages can arrive before the constructor has returned. */
  private RaftContext raft() {
    return opened.orTimeout(1, TimeUnit.MINUTES).join();
  }

  private static Topic topic(String subject) {
    return switch (subject) {
      case "election-poll" -> Topic.PRE_VOTE;
      case "election-vote" -> Topic.VOTE;
      case "election-configure", LogPosition.SUBJECT -> Topic.LEADER;
      case "election-append" -> Topic.ENTRIES;
      case "election-install" -> Topic.SNAPSHOT;
      default -> Topic.OTHER;
    };
  }
}
