package io.primacy.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Configures and questions a ZooKeeper server, whether a test, the kit or the lab runs it. */
public final class ZooKeeperSetup {

  private static final int REPLY_MILLIS = 1000;

  private ZooKeeperSetup() {}

  /**
   * Writes the configuration and the number of a server on 127.0.0.1.
   *
   * @param more further lines, which replace the defaults
   */
  public static Path configure(Path file, Path data, int number, int port, List<String> more)
      throws IOException {
    Files.writeString(Files.createDirectories(data).resolve("myid"), Integer.toString(number));
    List<String> lines =
        new ArrayList<>(
            List.of(
                "tickTime=500",
                "initLimit=20",
                "syncLimit=4",
                "dataDir=" + data,
                "clientPort=" + port,
                "clientPortAddress=127.0.0.1",
                "admin.enableServer=false",
                "maxClientCnxns=0",
                "4lw.commands.whitelist=srvr,cons,wchp"));
    lines.addAll(more);
    return Files.write(file, lines);
  }

  /** The answer of a server on 127.0.0.1 to a four-letter command; empty if there is none. */
  public static String ask(int port, String word) {
    return ask(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), word);
  }

  /** The answer of a server to a four-letter command; empty if there is none. */
  public static String ask(InetSocketAddress server, String word) {
    try (Socket socket = new Socket()) {
      socket.connect(server, REPLY_MILLIS);
      socket.setSoTimeout(REPLY_MILLIS);
      socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    } catch (IOException _) {
      return "";
    }
  }
}
