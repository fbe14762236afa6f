package io.primacy.election.zookeeper;

import java.util.List;
import org.apache.zookeeper.AsyncCallback.MultiCallback;
import org.apache.zookeeper.Op;

/** Sends several operations in one request. */
interface MultiSender {
  void send(List<Op> operations, MultiCallback answered);
}
