package io.primacy.election.kubernetes.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.kubernetes.Stores;
import io.primacy.election.kubernetes.internal.config.KubernetesTls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The test plays the server, and so sees each connection begin and end. */
final class HttpTransportTest {

  private static final int TIMEOUT_MILLIS = (int) Stores.PATIENCE.toMillis();
  private static final KubernetesTls TLS = new KubernetesTls("", "", "");

  private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private final URI address = URI.create("http://127.0.0.1:" + server.getLocalPort());
  private final HttpTransport transport = new HttpTransport(address, TLS);

  HttpTransportTest() throws IOException {
    server.setSoTimeout(TIMEOUT_MILLIS);
  }

  @AfterEach
  void close() throws IOException {
    transport.close();
    server.close();
  }

  @Test
  void closingEndsIdleConnectionsAndRefusesRequests() throws IOException {
    var response = send();
    try (Socket connection = accept()) {
      answer(connection, response);

      transport.close();

      assertThat(connection.getInputStream().read()).isEqualTo(-1);
    }
    assertThatThrownBy(() -> Stores.join(send())).hasMessageContaining("the store is closed");
  }

  @Test
  void afterATimeoutTheOldConnectionsOnlyFinishTheirRequests() throws IOException {
    var first = send();
    try (Socket idle = accept()) {
      var slow = send();
      try (Socket busy = accept()) {
        var lost = send();
        try (Socket silent = accept()) {
          answer(idle, first);
          lost.cancel(/* mayInterruptIfRunning= */ true);
          // If the server closed it first, the JDK would repeat the GET on the idle connection.
          assertThat(silent.getInputStream().read()).isEqualTo(-1);
        }

        var next = send();
        try (Socket fresh = accept()) {
          answer(fresh, next);
        }
        answer(busy, slow);

        assertThat(busy.getInputStream().read()).isEqualTo(-1);
        assertThat(idle.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  private CompletableFuture<HttpResponse<byte[]>> send() {
    return transport.send(
        HttpRequest.newBuilder(address).build(),
        new HttpTransport.Setup(TLS, Optional.empty()),
        BodyHandlers.ofByteArray());
  }

  /** Reads the first request of the next connection. */
  private Socket accept() throws IOException {
    Socket socket = server.accept();
    socket.setSoTimeout(TIMEOUT_MILLIS);
    var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).lines();
    assertThat(lines.takeWhile(line -> !line.isEmpty())).isNotEmpty();
    return socket;
  }

  private static void answer(Socket connection, CompletableFuture<HttpResponse<byte[]>> response)
      throws IOException {
    connection
        .getOutputStream()
        .write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}".getBytes(UTF_8));
    assertThat(Stores.join(response).body()).asString(UTF_8).isEqualTo("{}");
  }
}
