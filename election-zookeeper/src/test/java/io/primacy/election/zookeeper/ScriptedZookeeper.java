package io.primacy.election.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.AsyncCallback.DataCallback;
import org.apache.zookeeper.AsyncCallback.MultiCallback;
import org.apache.zookeeper.AsyncCallback.StatCallback;
import org.apache.zookeeper.AsyncCallback.StringCallback;
import org.apache.zookeeper.AsyncCallback.VoidCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;

/** A client whose answers the test supplies, in the order of the requests. */
final class ScriptedZookeeper extends ZooKeeper {

  private final ArrayDeque<String> requests = new ArrayDeque<>();
  private final ArrayDeque<IntConsumer> answers = new ArrayDeque<>();

  private final Stat stat = new Stat();

  ScriptedZookeeper() throws IOException {
    super("127.0.0.1:1", 10_000, event -> {});
  }

  void answer(String request, Code code) {
    assertEquals(Optional.of(request), next());
    requests.remove();
    answers.remove().accept(code.intValue());
  }

  /** Answers a request with a znode that this transaction has written. */
  void answerWithVersion(String request, long zxid) {
    stat.setMzxid(zxid);
    answer(request, Code.OK);
  }

  /** The first request without an answer. */
  Optional<String> next() {
    return Optional.ofNullable(requests.peek());
  }

  @Override
  public synchronized void close() {
    try {
      super.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void multi(Iterable<Op> ops, MultiCallback callback, Object context) {
    add("multi", rc -> callback.processResult(rc, null, context, List.of()));
  }

  @Override
  public void getData(String path, boolean watch, DataCallback callback, Object context) {
    add("getData", rc -> callback.processResult(rc, path, context, new byte[0], stat));
  }

  @Override
  public void addWatch(
      String path, Watcher watcher, AddWatchMode mode, VoidCallback callback, Object context) {
    add("addWatch " + path, rc -> callback.processResult(rc, path, context));
  }

  @Override
  public void exists(String path, Watcher watcher, StatCallback callback, Object context) {
    add("exists " + path, rc -> callback.processResult(rc, path, context, stat));
  }

  @Override
  public void create(
      String path,
      byte[] data,
      List<ACL> acl,
      CreateMode mode,
      StringCallback callback,
      Object context) {
    add("create", rc -> callback.processResult(rc, path, context, path));
  }

  @Override
  public void delete(String path, int version, VoidCallback callback, Object context) {
    add("delete", rc -> callback.processResult(rc, path, context));
  }

  private void add(String request, IntConsumer answer) {
    requests.add(request);
    answers.add(answer);
  }
}
