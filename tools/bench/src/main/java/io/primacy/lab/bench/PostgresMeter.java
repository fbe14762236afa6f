package io.primacy.lab.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.primacy.lab.cluster.Threads;
import io.primacy.postgres.PostgresServer;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** A proxy that counts what its clients cost a PostgreSQL server. */
final class PostgresMeter implements AutoCloseable {

  private static final int COMMAND_COMPLETE = 'C';
  private static final int ERROR_RESPONSE = 'E';
  private static final Pattern COUNTED = Pattern.compile("SELECT|INSERT|UPDATE|DELETE");

  /**
   * @param statements without those that only begin, configure or end a transaction
   * @param bytes in both directions
   */
  record Reading(long statements, long bytes, long walBytes) {

    Reading since(Reading before) {
      return new Reading(
          statements - before.statements, bytes - before.bytes, walBytes - before.walBytes);
    }
  }

  private interface Forwarding {
    void run(Socket from, Socket to) throws IOException;
  }

  private final PostgresServer server;
  private final Connection direct; // Kept open, so that a reading hardly delays the clients.
  private final ServerSocket listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
  private final AtomicLong statements = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  PostgresMeter(PostgresServer server) throws IOException, SQLException {
    this.server = server;
    this.direct = server.dataSource().getConnection();
    Threads.daemon("meter", this::accept).start();
  }

  /** Without the negotiation of encryption, all of the server's messages have the same framing. */
  String url() {
    return PostgresServer.url(listener.getLocalPort()) + "&sslmode=disable&gssEncMode=disable";
  }

  Reading read() throws SQLException {
    try (Statement statement = direct.createStatement();
        ResultSet wal = statement.executeQuery("select pg_current_wal_insert_lsn() - '0/0'")) {
      wal.next();
      return new Reading(statements.get(), bytes.get(), wal.getLong(1));
    }
  }

  @Override
  public void close() throws IOException, SQLException {
    listener.close();
    direct.close();
  }

  private void accept() {
    try (listener) {
      while (true) {
        Socket client = listener.accept();
        Socket database = new Socket(listener.getInetAddress(), server.port());
        start(this::forwardRequests, client, database);
        start(this::forwardAnswers, database, client);
      }
    } catch (IOException _) {
      // The meter or the server was closed. Clients report that they cannot connect.
    }
  }

  private static void start(Forwarding forwarding, Socket from, Socket to) {
    Runnable task =
        () -> {
          try (from;
              to) {
            to.setTcpNoDelay(true);
            forwarding.run(from, to);
          } catch (IOException _) {
            // One side has closed the connection.
          }
        };
    Threads.daemon("meter-connection", task).start();
  }

  private void forwardRequests(Socket from, Socket to) throws IOException {
    byte[] buffer = new byte[64 * 1024];
    int count;
    while ((count = from.getInputStream().read(buffer)) >= 0) {
      bytes.addAndGet(count);
      to.getOutputStream().write(buffer, 0, count);
    }
  }

  private void forwardAnswers(Socket from, Socket to) throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(from.getInputStream()));
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to.getOutputStream()));
    for (int type = in.read(); type >= 0; type = in.read()) {
      int length = in.readInt();
      byte[] body = in.readNBytes(length - Integer.BYTES);
      bytes.addAndGet(1L + length);
      if (type == ERROR_RESPONSE
          || (type == COMMAND_COMPLETE
              && COUNTED.matcher(new String(body, US_ASCII)).lookingAt())) {
        statements.incrementAndGet();
      }
      out.write(type);
      out.writeInt(length);
      out.write(body);
      if (in.available() == 0) {
        out.flush();
      }
    }
  }
}
