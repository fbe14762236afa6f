package io.primacy.election.kubernetes;

import io.primacy.election.kubernetes.internal.config.KubernetesTls;
import io.primacy.kubernetes.KubernetesServer;
import io.primacy.testing.JavaCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLSocketFactory;

/**
 * Offers the API server without TLS, inside which the kit cannot count requests. Each connection
 * has one of its own to the server, and ends with it. A process of its own does this, because the
 * kit counts the threads and files of the test.
 */
final class PlainPort {

  private static final int BACKLOG = 1024;

  private final ServerSocket listener;
  private final int server;
  private final SSLSocketFactory tls;

  private PlainPort(ServerSocket listener, int server, SSLSocketFactory tls) {
    this.listener = listener;
    this.server = server;
    this.tls = tls;
  }

  /** Starts the process, and waits until it listens. It ends with this one. */
  static Process open(int port, KubernetesServer server) throws IOException {
    Process process =
        JavaCommand.of(PlainPort.class)
            .options("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
            .arguments(
                Integer.toString(port),
                Integer.toString(server.port()),
                server.directory().resolve("ca.crt").toString())
            .toProcessBuilder()
            .redirectError(Redirect.INHERIT)
            .start();
    if (process.getInputStream().read() < 0) {
      throw new IOException("Port " + port + " cannot be opened");
    }
    return process;
  }

  /** The arguments are this port, that of the server, and the file with its certificate. */
  public static void main(String[] arguments) throws Exception {
    KubernetesTls trusted = new KubernetesTls(Files.readString(Path.of(arguments[2])), "", "");
    ServerSocket listener =
        new ServerSocket(Integer.parseInt(arguments[0]), BACKLOG, InetAddress.getLoopbackAddress());
    int server = Integer.parseInt(arguments[1]);
    start(new PlainPort(listener, server, trusted.context().getSocketFactory())::accept);
    System.out.println("listening");
    System.in.transferTo(OutputStream.nullOutputStream());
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
        Socket wire = new Socket(InetAddress.getLoopbackAddress(), server)) {
      client.setTcpNoDelay(true);
      wire.setTcpNoDelay(true);
      Socket secure = tls.createSocket(wire, "127.0.0.1", server, true);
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
}
