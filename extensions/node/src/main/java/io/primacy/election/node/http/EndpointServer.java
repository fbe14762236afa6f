package io.primacy.election.node.http;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.primacy.election.ConfigurationException;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.node.config.HttpConfig;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/**
 * The HTTP server for one port. Slow clients do not occupy a thread. Each connection serves one
 * request, so {@link ConnectionLimits} also limits requests.
 */
final class EndpointServer implements AutoCloseable {

  /** One accepts, one selects, and each report takes at most one. The rest is for the probes. */
  private static final int MAX_THREADS = 10;

  private static final int THREAD_IDLE_MILLIS = 10_000;
  private static final int MAX_TASKS = 1024; // More than the connections that the limits allow.
  private static final int ACCEPT_BACKLOG = 1024;
  private static final int MAX_HEADER_BYTES = 4096;
  private static final Logger LOG = System.getLogger(EndpointServer.class.getName());

  private final Server server;

  private EndpointServer(Server server) {
    this.server = server;
  }

  /**
   * Starts the server.
   *
   * @throws ConfigurationException if this machine has no such address, or the port is taken
   */
  static EndpointServer open(HttpConfig config, String node, Map<String, Endpoint> endpoints) {
    QueuedThreadPool threads =
        new QueuedThreadPool(
            MAX_THREADS, 2, THREAD_IDLE_MILLIS, new LinkedBlockingQueue<>(MAX_TASKS));
    threads.setName("primacy-" + node + "-http");
    threads.setDaemon(true);
    Server server = new Server(threads);
    server.addConnector(connector(server, config));
    server.setHandler(new EndpointHandler(endpoints, new HostNames(config.names()), threads));
    server.setErrorHandler((request, response, callback) -> {
      String problem = "Not understood: HTTP status " + response.getStatus() + ".";
      Endpoint.Response result = Endpoint.Response.problem(response.getStatus(), problem);
      EndpointHandler.write(result, request.getMethod(), response, callback);
      return true;
    });
    EndpointServer opened = new EndpointServer(server);
    try {
      server.start();
    } catch (Exception e) {
      opened.close();
      throw new ConfigurationException(List.of(startFailureMessage(config, e)));
    }
    return opened;
  }

  private static ServerConnector connector(Server server, HttpConfig config) {
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setRequestHeaderSize(MAX_HEADER_BYTES);
    http.setPersistentConnectionsEnabled(false);
    ServerConnector connector = new ServerConnector(server, 1, 1, new HttpConnectionFactory(http));
    connector.setHost(config.bind());
    connector.setPort(config.port());
    connector.setAcceptQueueSize(ACCEPT_BACKLOG);
    connector.addBean(new ConnectionLimits(connector.getScheduler()));
    return connector;
  }

  @Override
  public void close() {
    try {
      server.stop();
    } catch (Exception e) {
      LOG.log(Level.WARNING, "The port for HTTP could not be closed", e);
    }
  }

  private static String startFailureMessage(HttpConfig config, Exception failure) {
    Throwable cause = failure;
    if (failure instanceof IOException && failure.getCause() != null) {
      cause = failure.getCause();
    }
    if (cause instanceof UnresolvedAddressException || cause instanceof UnknownHostException) {
      return "primacy.http.bind = '"
          + config.bind()
          + "': no such host is known. Write an address of this machine, or 127.0.0.1.";
    }
    String reason = String.valueOf(cause.getMessage());
    if (cause instanceof BindException && meansPortIsTaken(reason)) {
      return "primacy.http.port = "
          + config.port()
          + ": another program listens on "
          + config.address()
          + ". Stop it, or write another port.";
    }
    return "primacy.http: cannot listen on "
        + config.address()
        + ": "
        + reason
        + ". Write an address of this machine, and a port that this user may open.";
  }

  /*
   * Java throws the same exception for a taken port, a privileged port and a foreign address. Only
   * the C library's message differs, and that is in the system's language. So this binds a port
   * twice to learn the wording.
   */
  private static boolean meansPortIsTaken(String reason) {
    if (reason.contains("in use")) {
      return true;
    }
    try (ServerSocketChannel first = ServerSocketChannel.open();
        ServerSocketChannel second = ServerSocketChannel.open()) {
      first.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      try {
        second.bind(first.getLocalAddress());
        return false;
      } catch (BindException taken) {
        return reason.equals(taken.getMessage());
      }
    } catch (IOException _) {
      return false; // The caller falls back to a general message that quotes the reason.
    }
  }

  /** Finds the endpoint of a request, and writes its response. */
  static final class EndpointHandler extends Handler.Abstract {

    private static final Set<String> WITH_BODY = Set.of("GET");
    private static final Set<String> WITHOUT_BODY = Set.of("HEAD", "OPTIONS");
    private static final String ALLOWED = "GET, HEAD, OPTIONS";
    private static final String ELECTION = "election";

    /**
     * The status page and its data, for which the Host header is checked. Load balancers, probes
     * and Prometheus may use any host name.
     */
    private static final Set<String> BROWSER_PATHS = Set.of("", "cluster", "status");

    /** The paths whose responses describe all elections, and so can take long. */
    private static final Set<String> REPORT_PATHS = Set.of("metrics", "status", "cluster");

    private final Map<String, Endpoint> endpoints;
    private final Map<String, ReportQueue> reports = new HashMap<>();
    private final HostNames names;

    EndpointHandler(Map<String, Endpoint> endpoints, HostNames names, Executor threads) {
      this.endpoints = Map.copyOf(endpoints);
      this.names = names;
      endpoints.forEach((path, endpoint) -> {
        if (REPORT_PATHS.contains(path)) {
          reports.put(path, new ReportQueue(endpoint, threads));
        }
      });
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
      String method = request.getMethod();
      boolean withoutBody = WITHOUT_BODY.contains(method);
      boolean allowed = withoutBody || WITH_BODY.contains(method);
      CompletionStage<Endpoint.Response> result =
          allowed
              ? route(request)
              : problem(Endpoint.Response.METHOD_NOT_ALLOWED, "Use one of " + ALLOWED + ".");
      result
          .thenAccept(found -> write(found, method, response, callback))
          .exceptionally(failure -> {
            callback.failed(failure);
            return null;
          });
      return true;
    }

    /** Writes a response. HEAD and OPTIONS get the status without a body. */
    static void write(
        Endpoint.Response result, String method, Response response, Callback callback) {
      response.setStatus(result.status());
      var headers = response.getHeaders();
      headers.put(HttpHeader.CACHE_CONTROL, "no-store");
      headers.put("X-Content-Type-Options", "nosniff");
      result.headers().forEach(headers::put);
      if (result.status() == Endpoint.Response.METHOD_NOT_ALLOWED || method.equals("OPTIONS")) {
        headers.put(HttpHeader.ALLOW, ALLOWED);
      }
      ByteBuffer body = result.bytes();
      if (!method.equals("OPTIONS")) {
        headers.put(HttpHeader.CONTENT_TYPE, result.contentType());
        headers.put(HttpHeader.CONTENT_LENGTH, body.remaining());
      }
      boolean empty = WITHOUT_BODY.contains(method);
      response.write(/* last= */ true, empty ? BufferUtil.EMPTY_BUFFER : body, callback);
    }

    private CompletionStage<Endpoint.Response> route(Request request) {
      // "/leader/ledger" splits into "", the endpoint and the optional election.
      List<String> path = Arrays.asList(Request.getPathInContext(request).split("/", -1));
      Endpoint endpoint = path.size() < 2 ? null : endpoints.get(path.get(1));
      if (endpoint == null || path.size() > 3) {
        return problem(
            Endpoint.Response.NOT_FOUND,
            "There are: /" + String.join(", /", new TreeSet<>(endpoints.keySet())) + ".");
      }
      String host = String.valueOf(Request.getServerName(request));
      if (BROWSER_PATHS.contains(path.get(1)) && !names.contains(host)) {
        return problem(
            Endpoint.Response.MISDIRECTED,
            "'"
                + Excerpt.of(host)
                + "' is not a name of this machine. Use its address, or add the name to"
                + " primacy.http.names (for 'primacy serve': --host-name).");
      }
      Fields query = Request.extractQueryParameters(request);
      if (!Set.of(ELECTION).containsAll(query.getNames())) {
        return problem(
            Endpoint.Response.BAD_REQUEST, "The only parameter is ?" + ELECTION + "=NAME.");
      }
      List<String> queryElections = query.getValuesOrEmpty(ELECTION);
      // The path and the query together may specify at most one election.
      if (queryElections.size() + path.size() > 3) {
        return problem(Endpoint.Response.BAD_REQUEST, "Specify one election.");
      }
      Optional<String> election =
          path.size() == 3 ? Optional.of(path.get(2)) : queryElections.stream().findFirst();
      String accept = request.getHeaders().get(HttpHeader.ACCEPT);
      Endpoint.Request asked = new Endpoint.Request(election, accept == null ? "" : accept);
      ReportQueue report = reports.get(path.get(1));
      return report == null ? completedStage(endpoint.respond(asked)) : report.submit(asked);
    }

    private static CompletionStage<Endpoint.Response> problem(int status, String message) {
      return completedStage(Endpoint.Response.problem(status, message));
    }
  }
}
