package io.primacy.election.zookeeper;

import java.util.List;
import org.apache.zookeeper.AsyncCallback.MultiCallback;
import org.apache.zookeeper.Op;

/** Sends several operations to ZooKeeper in one asynchronous {@code multi} request. */
interface MultiSender {
  void send(List<Op> operations, MultiCallback callback);
}
