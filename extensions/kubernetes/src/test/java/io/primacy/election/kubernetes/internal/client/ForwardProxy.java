package io.primacy.election.kubernetes.internal.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Base64;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ServerSocketFactory;

/**
 * A proxy for HTTP CONNECT and SOCKS 5, which connects every client to one port of this machine.
 */
public final class ForwardProxy implements AutoCloseable {

  /** What each client has asked for: {@code user:password@host:port}, or {@code @host:port}. */
  public final Queue<String> requests = new ConcurrentLinkedQueue<>();

  private final ServerSocket listener;
  private final int target;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  public ForwardProxy(ServerSocketFactory sockets, int target) throws IOException {
    this.listener = sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
    this.target = target;
    threads.execute(this::accept);
  }

  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        threads.execute(() -> serve(client));
      }
    } catch (IOException e) {
      // The proxy was closed.
    }
  }

  private void serve(Socket client) {
    try (client;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
      DataInputStream in = new DataInputStream(client.getInputStream());
      OutputStream out = client.getOutputStream();
      String request = in.read() == 5 ? socks(in, out) : http(in, out);
      requests.add(request);
      if (!request.contains("wrong")) {
        threads.execute(() -> copy(client, server));
        copy(server, client);
      }
    } catch (IOException e) {
      // The client has gone.
    }
  }

  private static String http(DataInputStream in, OutputStream out) throws IOException {
    String head = ProxyHandshake.readHead(in);
    String encoded = head.contains("Basic ") ? head.replaceAll("(?s).*Basic (\\S+).*", "$1") : "";
    String login = new String(Base64.getDecoder().decode(encoded), ISO_8859_1);
    String status = login.contains("wrong") ? "407 No" : "200 OK";
    out.write(("HTTP/1.1 " + status + "\r\n\r\n").getBytes(ISO_8859_1));
    return login + "@" + head.split(" ", 3)[1];
  }

  private static String socks(DataInputStream in, OutputStream out) throws IOException {
    boolean hasPassword = text(in).contains("\2");
    out.write(new byte[] {5, (byte) (hasPassword ? 2 : 0)});
    String login = "";
    if (hasPassword) {
      in.skipNBytes(1);
      login = text(in) + ":" + text(in);
      out.write(new byte[] {1, 0});
    }
    boolean isName = (in.readInt() & 0xff) == 3;
    String host = isName ? text(in) : InetAddress.getByAddress(in.readNBytes(4)).getHostAddress();
    int port = in.readUnsignedShort();
    out.write(new byte[] {5, 0, 0, 1, 0, 0, 0, 0, 0, 0});
    return login + "@" + host + ":" + port;
  }

  private static String text(DataInputStream in) throws IOException {
    return new String(in.readNBytes(in.readUnsignedByte()), ISO_8859_1);
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      // One side has ended.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdown();
  }
}
