package io.primacy.election.kubernetes.internal.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.kubernetes.internal.IpAddress;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Asks a proxy for a connection to the API server, with HTTP CONNECT or SOCKS 5. */
final class ProxyHandshake {

  private static final int MAX_HEAD_BYTES = 16 * 1024;

  /* SOCKS 5 constants, see RFC 1928 and RFC 1929. */
  private static final int SOCKS_VERSION = 5;
  private static final int AUTH_NONE = 0;
  private static final int AUTH_PASSWORD = 2;
  private static final int IPV4 = 1;
  private static final int DOMAIN_NAME = 3;
  private static final int IPV6 = 4;

  private ProxyHandshake() {}

  static void connect(Socket socket, URI proxy, String host, int port) throws IOException {
    String userInfo = proxy.getUserInfo();
    // Both protocols need a user and a password, so a missing password becomes an empty one.
    String login = userInfo == null || userInfo.contains(":") ? userInfo : userInfo + ":";
    if (proxy.getScheme().startsWith("socks")) {
      socksLogin(socket, login);
      socksConnect(socket, host, port);
    } else {
      httpConnect(socket, login, host + ":" + port);
    }
  }

  private static void httpConnect(Socket socket, @Nullable String login, String target)
      throws IOException {
    String request = "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n";
    if (login != null) {
      String encoded = Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
      request += "Proxy-Authorization: Basic " + encoded + "\r\n";
    }
    socket.getOutputStream().write((request + "\r\n").getBytes(ISO_8859_1));
    String head = readHead(socket.getInputStream());
    String status = head.matches("(?s)HTTP/1\\.\\d \\d{3}.*") ? head.substring(9, 12) : "no HTTP";
    if (!status.equals("200")) {
      throw new IOException(
          "the proxy answered " + status + ". Check its URL, its password and its rules.");
    }
  }

  /** Reads the HTTP start line and headers, without consuming any further byte. */
  static String readHead(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = in.read();
      if (next < 0 || head.length() == MAX_HEAD_BYTES) {
        throw new EOFException("the proxy gave no complete answer. Check the scheme of its URL.");
      }
      head.append((char) next);
    }
    return head.toString();
  }

  private static void socksLogin(Socket socket, @Nullable String login) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    socket
        .getOutputStream()
        .write(
            login == null
                ? new byte[] {SOCKS_VERSION, 1, AUTH_NONE}
                : new byte[] {SOCKS_VERSION, 2, AUTH_NONE, AUTH_PASSWORD});
    // The reply has two bytes: the version and the chosen method. Subtracting the expected version
    // leaves the method, or an invalid number if the version is wrong.
    int method = in.readUnsignedShort() - (SOCKS_VERSION << 8);
    boolean isAccepted = method == AUTH_NONE;
    if (method == AUTH_PASSWORD && login != null) {
      ByteArrayOutputStream request = new ByteArrayOutputStream();
      // The password exchange has its own version number, 1.
      request.write(1);
      for (String part : login.split(":", 2)) {
        writeLengthPrefixed(request, part);
      }
      request.writeTo(socket.getOutputStream());
      // The reply is a version byte, which is ignored, and a status byte, where 0 means success.
      isAccepted = (in.readUnsignedShort() & 0xff) == 0;
    }
    if (!isAccepted) {
      throw new IOException("the proxy refused the login. Check its URL and its password.");
    }
  }

  private static void socksConnect(Socket socket, String host, int port) throws IOException {
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    // The version is followed by the command CONNECT and a reserved byte.
    request.writeBytes(new byte[] {SOCKS_VERSION, 1, 0});
    Optional<byte[]> address = IpAddress.parse(host).map(InetAddress::getAddress);
    if (address.isPresent()) {
      request.write(address.get().length == 4 ? IPV4 : IPV6);
      request.writeBytes(address.get());
    } else { // Often only the proxy can resolve the name.
      request.write(DOMAIN_NAME);
      writeLengthPrefixed(request, host);
    }
    request.write(port >> 8);
    request.write(port);
    request.writeTo(socket.getOutputStream());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    // The reply starts with four bytes: version (ignored), result, reserved (ignored), address
    // type.
    int result = in.readUnsignedShort() & 0xff;
    if (result != 0) {
      throw new IOException("the proxy cannot reach it (SOCKS error " + result + ")");
    }
    int type = in.readUnsignedShort() & 0xff;
    int length = type == IPV4 ? 4 : type == IPV6 ? 16 : in.readUnsignedByte();
    in.readFully(new byte[length + 2]); // Skip the address and port that the proxy uses.
  }

  private static void writeLengthPrefixed(ByteArrayOutputStream out, String text)
      throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    if (bytes.length > 0xff) {
      throw new IOException("SOCKS allows 255 bytes for a name or password. Use a shorter one.");
    }
    out.write(bytes.length);
    out.writeBytes(bytes);
  }
}
