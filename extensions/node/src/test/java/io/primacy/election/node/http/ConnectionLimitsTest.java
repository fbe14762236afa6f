package io.primacy.election.node.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.ByteArrayEndPoint;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.junit.jupiter.api.Test;

class ConnectionLimitsTest {

  private final ConnectionLimits limits = new ConnectionLimits(new ScheduledExecutorScheduler());

  @Test
  void theAddressWithMostConnectionsLosesItsOldest() {
    List<Connection> one = open("192.0.2.1", ConnectionLimits.MAX_OPEN_PER_ADDRESS);
    assertEquals(List.of(), closed(one));
    one.addAll(open("192.0.2.1", 2));
    assertEquals(List.of(0, 1), closed(one));

    List<Connection> others = new ArrayList<>();
    for (int i = one.size() - 2; i < ConnectionLimits.MAX_OPEN; i++) {
      others.addAll(open("2001:db8::" + i, 1));
    }
    assertEquals(List.of(0, 1), closed(one));
    others.addAll(open("198.51.100.1", 1));
    assertEquals(List.of(0, 1, 2), closed(one));
    assertEquals(List.of(), closed(others));

    limits.onClosed(one.get(3));
    others.addAll(open("198.51.100.2", 1));
    assertEquals(List.of(0, 1, 2), closed(one));
  }

  @Test
  @NeedsLinux("loopback addresses besides 127.0.0.1")
  void connectionsThatWaitForAThreadAreLimitedForEachAddress() throws IOException {
    try (ServerSocketChannel listener = ServerSocketChannel.open()) {
      listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      for (int i = 0; i < ConnectionLimits.MAX_WAITING_PER_ADDRESS; i++) {
        assertTrue(mayWait(listener, "127.0.0.2"));
      }
      assertFalse(mayWait(listener, "127.0.0.2"));
      assertTrue(mayWait(listener, "127.0.0.1"));
    }
  }

  private boolean mayWait(ServerSocketChannel listener, String from) throws IOException {
    try (SocketChannel client = SocketChannel.open()) {
      client.bind(new InetSocketAddress(from, 0));
      client.connect(listener.getLocalAddress());
      try (SocketChannel accepted = listener.accept()) {
        limits.onAccepting(accepted);
        return accepted.isOpen();
      }
    }
  }

  private List<Connection> open(String address, int count) {
    List<Connection> opened = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      EndPoint endPoint =
          new ByteArrayEndPoint() {
            @Override
            public SocketAddress getRemoteSocketAddress() {
              return new InetSocketAddress(address, 1);
            }
          };
      Connection connection =
          new AbstractConnection(endPoint, Runnable::run) {
            @Override
            public void onFillable() {}
          };
      limits.onOpened(connection);
      opened.add(connection);
    }
    return opened;
  }

  private static List<Integer> closed(List<Connection> connections) {
    return IntStream.range(0, connections.size())
        .filter(i -> !connections.get(i).getEndPoint().isOpen())
        .boxed()
        .toList();
  }
}
