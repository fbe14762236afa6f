package io.primacy.election.zookeeper;

import io.primacy.testing.OwnThread;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.ZooDefs.OpCode;

/** An entry of the connect string that leads to different servers over time, or to none. */
final class MovableAddress implements AutoCloseable {

  private static final int NOWHERE = 0;

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> open = new ArrayList<>(); // Guarded by this.
  private final AtomicInteger surveys = new AtomicInteger();
  private int port = NOWHERE; // Guarded by this.
  private volatile boolean ignoresSurveys;
  private volatile boolean isOld;
  private volatile boolean losesRefusals;

  MovableAddress() throws IOException {
    inBackground(() -> {
      while (!listener.isClosed()) {
        Socket client = listener.accept();
        inBackground(() -> serve(client));
      }
    });
  }

  /** Also ends all connections. */
  void leadTo(TestEnsemble ensemble) throws IOException {
    move(ensemble.clientPorts().get(0));
  }

  void leadNowhere() throws IOException {
    move(NOWHERE);
  }

  /** Decides whether {@code srvr} stays without an answer. */
  void ignoreSurveys(boolean ignore) {
    ignoresSurveys = ignore;
  }

  /** Makes the server treat the requests that are new in 3.6 as unknown. */
  void imitateOldServer() {
    isOld = true;
  }

  /** Makes the old server close the connection before its refusal reaches the client. */
  void loseRefusals() {
    losesRefusals = true;
  }

  /** How often {@code srvr} was sent here. */
  int surveys() {
    return surveys.get();
  }

  private synchronized void move(int to) throws IOException {
    port = to;
    for (Socket socket : open) {
      socket.close();
    }
    open.clear();
  }

  private synchronized int targetOf(Socket client) {
    open.add(client);
    return port;
  }

  private void serve(Socket client) throws IOException {
    try (client) {
      int target = targetOf(client);
      byte[] start = client.getInputStream().readNBytes(4);
      boolean isSurvey = new String(start, StandardCharsets.US_ASCII).equals("srvr");
      surveys.addAndGet(isSurvey ? 1 : 0);
      if (isSurvey && ignoresSurveys) {
        client.getInputStream().readAllBytes();
      } else if (target != NOWHERE) {
        try (Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
          server.getOutputStream().write(start);
          if (isOld && !isSurvey) {
            inBackground(() -> forwardToOld(ByteBuffer.wrap(start).getInt(), client, server));
          } else {
            inBackground(() -> forward(client, server));
          }
          forward(server, client);
        }
      }
    }
  }

  private static void forward(Socket from, Socket to) throws IOException {
    try (to) {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    }
  }

  /* After the handshake, each request begins with its length, its id and its type. */
  private void forwardToOld(int handshake, Socket from, Socket to) throws IOException {
    try (to) {
      DataInputStream input = new DataInputStream(from.getInputStream());
      to.getOutputStream().write(input.readNBytes(handshake));
      while (!to.isClosed()) {
        int length = input.readInt();
        ByteBuffer request =
            ByteBuffer.allocate(4 + length).putInt(length).put(input.readNBytes(length));
        if (request.getInt(8) >= OpCode.getEphemerals) {
          if (losesRefusals) {
            return;
          }
          request.putInt(8, Integer.MAX_VALUE);
        }
        to.getOutputStream().write(request.array());
      }
    }
  }

  private static void inBackground(Transfer transfer) {
    OwnThread.start(() -> {
      try {
        transfer.run();
      } catch (IOException e) {
        // That is how each connection, and the listener, ends.
      }
    });
  }

  private interface Transfer {
    void run() throws IOException;
  }

  @Override
  public void close() throws IOException {
    listener.close();
    leadNowhere();
  }

  @Override
  public String toString() {
    return "127.0.0.1:" + listener.getLocalPort();
  }
}
