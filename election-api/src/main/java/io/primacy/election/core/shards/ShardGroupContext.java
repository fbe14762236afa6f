package io.primacy.election.core.shards;

import io.primacy.election.Contender;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.core.loop.Serial;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.RecordFormat;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordClient;
import io.primacy.election.internal.admin.WorkReports;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Gives a shard group access to its node and to the record of its plan. */
public final class ShardGroupContext implements GroupContext {

  /**
   * The format of a plan's record. It passes the bytes through, because the group decodes them
   * itself.
   */
  public static final RecordFormat<byte[]> PLAN =
      new RecordFormat<>(bytes -> bytes, bytes -> bytes, bytes -> false);

  /** What a shard group needs from its node. {@link GroupContext} explains the methods. */
  public interface Host {

    String node();

    LeaderElection members(String group);

    LeaderElection follow(String election, Contender contender, WorkReports reports);

    void release(String election);

    void fail(Leadership owned, Throwable cause);

    void hasLeft(String group);

    void leaveAndWait(LocalShards group);
  }

  private final Host host;
  private final CoreContext context;
  private final Serial serial;
  private final Serial listeners;

  public ShardGroupContext(Host host, CoreContext context) {
    this.host = host;
    this.context = context;
    this.serial = new Serial(context.callbacks());
    this.listeners = new Serial(context.callbacks());
  }

  public static RecordKey planKey(String group) {
    return new RecordKey(RecordKinds.PLANS, group);
  }

  @Override
  public String node() {
    return host.node();
  }

  @Override
  public Timing timing() {
    return context.timing();
  }

  @Override
  public LeaderElection members(String group) {
    return host.members(group);
  }

  @Override
  public LeaderElection followShard(String election, Contender contender, WorkReports reports) {
    return host.follow(election, contender, reports);
  }

  @Override
  public void releaseShard(String election) {
    host.release(election);
  }

  @Override
  public void failShard(Leadership owned, Throwable cause) {
    host.fail(owned, cause);
  }

  @Override
  public void markLeft(String group) {
    host.hasLeft(group);
  }

  @Override
  public TimeSource time() {
    return context.time();
  }

  @Override
  public Executor serial() {
    return serial;
  }

  @Override
  public Executor listeners() {
    return listeners;
  }

  @Override
  public Registration schedule(Duration delay, Runnable task) {
    return context.loop().schedule(delay, () -> serial.execute(task));
  }

  @Override
  public void leaveAndWait(LocalShards group) {
    host.leaveAndWait(group);
  }

  @Override
  public PlanRecord followPlan(String group, PlanListener listener) {
    FollowedPlan plan = new FollowedPlan(planKey(group), listener);
    context.loop().execute(plan.record::follow);
    return plan;
  }

  /**
   * Watches and writes the record of a plan. Confined to the event loop, except for the methods of
   * {@code PlanRecord}, which any thread may call.
   */
  private final class FollowedPlan implements PlanRecord, RecordClient.Listener<byte[]> {

    private final PlanListener listener;
    private final RecordClient<byte[]> record;
    private final Timer retry = context.timer(this::decide);
    private long version;
    private Optional<byte[]> content = Optional.empty();

    FollowedPlan(RecordKey key, PlanListener listener) {
      this.listener = listener;
      this.record = new RecordClient<>(key, PLAN, context, /* urgent= */ false, this);
    }

    @Override
    public void write(long expectedVersion, byte[] newContent) {
      context
          .loop()
          .execute(() -> {
            if (record.isWriting()) {
              return; // The listener is called when the pending write finishes.
            }
            if (context.now() - record.readyAt() < 0) {
              // Writes are backing off, so this write is dropped and the listener decides again
              // later.
              retry.set(record.readyAt());
            } else {
              record.write(expectedVersion, newContent);
            }
          });
    }

    @Override
    public void close() {
      context
          .loop()
          .execute(() -> {
            record.close();
            retry.set(Timer.NEVER);
          });
    }

    @Override
    public void recordSeen(long newVersion, Optional<byte[]> found) {
      version = newVersion;
      content = found;
    }

    @Override
    public void outcomeUnknown(long expectedVersion) {
      record.read();
    }

    @Override
    public void unreadable() {} // The format accepts all bytes.

    /*
     * Passes the record to the listener, and polls it once per lease: the first read can be stale,
     * and the store sends no hint for a change from before the watch.
     */
    @Override
    public void decide() {
      record.readWithin(context.timing().lease().toNanos());
      long seenVersion = version;
      Optional<byte[]> seen = content;
      serial.execute(() -> listener.found(seenVersion, seen));
    }
  }
}
