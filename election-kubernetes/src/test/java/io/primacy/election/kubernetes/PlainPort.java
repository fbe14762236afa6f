package io.primacy.election.kubernetes;

import io.primacy.kubernetes.KubernetesServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * Offers the API server without TLS, inside which the kit cannot count requests. Each connection
 * has one of its own to the server, and ends with it.
 */
final class PlainPort implements AutoCloseable {

  private static final int BACKLOG = 1024;

  private final KubernetesServer server;
  private final ServerSocket listener;

  PlainPort(int port, KubernetesServer server) throws IOException {
    this.server = server;
    this.listener = new ServerSocket(port, BACKLOG, InetAddress.getLoopbackAddress());
    start(this::accept);
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "plain-port");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        start(() -> connect(client));
      }
    } catch (IOException e) {
      // The port was closed.
    }
  }

  private void connect(Socket client) {
    try (client;
        Socket wire = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      client.setTcpNoDelay(true);
      wire.setTcpNoDelay(true);
      Socket secure =
          server.tls().getSocketFactory().createSocket(wire, "127.0.0.1", server.port(), true);
      start(() -> copy(client, secure, wire));
      copy(secure, client, client);
    } catch (IOException e) {
      // The server is not running. The client sees the end of its connection.
    }
  }

  private static void copy(Socket from, Socket to, Socket closedAfterwards) {
    try (closedAfterwards) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      // One side has ended.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
