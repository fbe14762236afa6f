package io.primacy.election.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.primacy.election.kubernetes.internal.Json;
import io.primacy.election.kubernetes.internal.leases.LeaseObject;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Imitates the answers of an API server for Lease objects, so that tests need no Kubernetes. What
 * it does was measured with a real one; {@link KubernetesTckTest} checks the store on that.
 */
public final class FakeKubernetes implements AutoCloseable {

  private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/shop/leases";

  /** An answer that a test has prepared. */
  private record Fault(String method, int status, String header, String body, boolean executes) {}

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Map<String, ObjectNode> objects = new TreeMap<>(); // Guarded by this.
  private final List<String> events = new ArrayList<>(); // One for each version. Guarded by this.
  private long compacted; // The last version that a watch can no longer begin at. Guarded by this.
  private Instant now =
      Instant.now().minusSeconds(3600).truncatedTo(ChronoUnit.SECONDS); // Guarded by this.
  private int listLag; // Guarded by this.
  private boolean closed; // Guarded by this.
  private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
  final Queue<String> requests = new ConcurrentLinkedQueue<>();
  final Queue<String> tokens = new ConcurrentLinkedQueue<>();

  public FakeKubernetes() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  public String address() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** The next request with this method gets this answer, and has no effect. */
  void refuse(String method, int status, String reason, String message) {
    faults.add(new Fault(method, status, "", status(status, reason, message), false));
  }

  /** The next request with this method gets this answer after it was executed. */
  void executeButAnswer(String method, int status) {
    faults.add(new Fault(method, status, "", status(status, "Timeout", "late"), true));
  }

  /** The server is too busy for the next request with this method. */
  void postpone(String method, int seconds) {
    String body = status(429, "TooManyRequests", "too many requests, please try again later");
    faults.add(new Fault(method, 429, Integer.toString(seconds), body, false));
  }

  /** Forgets all changes so far, and ends all watches. */
  synchronized void compact() {
    compacted = events.size();
    notifyAll();
  }

  /** Restores the state at a version. Later versions are used again. */
  public synchronized void restore(Map<String, ObjectNode> backup, int version) {
    objects.clear();
    backup.forEach((name, object) -> objects.put(name, object.deepCopy()));
    events.subList(version, events.size()).clear();
    notifyAll();
  }

  /** Adds objects of another server with their versions. Later changes get higher ones. */
  public synchronized void load(List<ObjectNode> stored) {
    for (ObjectNode object : stored) {
      objects.put(LeaseObject.name(object), object.deepCopy());
      while (events.size() < LeaseObject.resourceVersion(object)) {
        events.add(""); // No watch receives it.
      }
    }
    compact();
  }

  public synchronized Map<String, ObjectNode> backup() {
    Map<String, ObjectNode> copy = new TreeMap<>();
    objects.forEach((name, object) -> copy.put(name, object.deepCopy()));
    return copy;
  }

  public synchronized int version() {
    return events.size();
  }

  /** The clock of the server, which began an hour ago and moves only here. */
  public synchronized Instant pass(Duration time) {
    now = now.plus(time);
    return now;
  }

  /** Other objects of the cluster use up so many versions. */
  public synchronized void skip(int versions) {
    events.addAll(Collections.nCopies(versions, ""));
    compact();
  }

  /** Lists come from a cache that is so many versions behind. */
  public synchronized void lagLists(int versions) {
    listLag = versions;
  }

  /** Creates an object as a backup tool does: the server sets its version and its time. */
  public synchronized void create(ObjectNode object) {
    object.withObject("/metadata").put("creationTimestamp", now.toString());
    object.withObject("/metadata").put("uid", UUID.randomUUID().toString());
    objects.put(LeaseObject.name(object), object);
    changed("ADDED", object);
  }

  public synchronized void deleteAll() {
    List.copyOf(objects.keySet()).forEach(this::delete);
  }

  /** Deletes an object as {@code kubectl delete lease} does. */
  public synchronized void delete(String name) {
    changed("DELETED", objects.remove(name));
  }

  /** Sets an annotation as {@code kubectl annotate lease} does. */
  public synchronized void annotate(String name, String annotation, String value) {
    ObjectNode object = objects.get(name);
    object.withObject("/metadata/annotations").put(annotation, value);
    changed("MODIFIED", object);
  }

  private void changed(String type, ObjectNode object) {
    object.withObject("/metadata").put("resourceVersion", Integer.toString(events.size() + 1));
    events.add(event(type, object));
    notifyAll();
  }

  private static String event(String type, JsonNode object) {
    return "{\"type\":\"" + type + "\",\"object\":" + object + "}\n";
  }

  private static String status(int code, String reason, String message) {
    ObjectNode status = Json.MAPPER.createObjectNode().put("kind", "Status");
    status.put("message", message).put("reason", reason).put("code", code);
    status.putObject("details").put("name", "x");
    return status.toString();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String method = exchange.getRequestMethod();
      String query = String.valueOf(exchange.getRequestURI().getQuery());
      String path = exchange.getRequestURI().getPath();
      byte[] body = exchange.getRequestBody().readAllBytes();
      if (path.equals("/api/v1/namespaces/shop")) { // As for the Role of a node.
        answer(exchange, new Answered(403, status(403, "Forbidden", "cannot get namespaces")));
        return;
      }
      tokens.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
      if (query.contains("watch=true")) {
        requests.add("WATCH");
        watch(exchange, Integer.parseInt(query.replaceAll(".*resourceVersion=(\\d+).*", "$1")));
        return;
      }
      requests.add(method + " " + path.replace(LEASES, ""));
      Fault fault = faults.peek();
      if (fault == null || !fault.method.equals(method)) {
        answer(exchange, execute(method, path, body));
        return;
      }
      faults.remove();
      if (fault.executes) {
        execute(method, path, body);
      }
      if (!fault.header.isEmpty()) {
        exchange.getResponseHeaders().add("Retry-After", fault.header);
      }
      answer(exchange, new Answered(fault.status, fault.body));
    }
  }

  private record Answered(int status, String body) {}

  private static void answer(HttpExchange exchange, Answered answer) throws IOException {
    byte[] body = answer.body.getBytes(UTF_8);
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    exchange.sendResponseHeaders(answer.status, body.length);
    exchange.getResponseBody().write(body);
  }

  private synchronized Answered execute(String method, String path, byte[] body)
      throws IOException {
    if (!path.startsWith(LEASES)) {
      return new Answered(404, status(404, "NotFound", "namespaces not found"));
    }
    JsonNode sent = body.length == 0 ? null : Json.MAPPER.readTree(body);
    String name =
        method.equals("POST")
            ? sent.path("metadata").path("name").asString()
            : path.substring(LEASES.length()).replace("/", "");
    if (name.isEmpty()) {
      ObjectNode list = Json.MAPPER.createObjectNode();
      list.putObject("metadata").put("resourceVersion", "" + Math.max(1, events.size() - listLag));
      objects.values().stream()
          .filter(each -> each.at("/metadata/labels").has(LeaseObject.NAMESPACE_LABEL))
          .forEach(list.withArrayProperty("items")::add);
      return new Answered(200, list.toString());
    }
    ObjectNode object = objects.get(name);
    if (method.equals("POST")) {
      if (object != null) {
        return new Answered(409, status(409, "AlreadyExists", name + " already exists"));
      }
      create((ObjectNode) sent);
      return new Answered(201, sent.toString());
    }
    if (object == null) {
      return new Answered(404, status(404, "NotFound", name + " not found"));
    }
    if (method.equals("PATCH")) {
      String expected = sent.path("metadata").path("resourceVersion").asString();
      if (!expected.equals(object.path("metadata").path("resourceVersion").asString())) {
        return new Answered(409, status(409, "Conflict", "the object has been modified"));
      }
      Json.MAPPER.readerForUpdating(object).readValue(body);
      changed("MODIFIED", object);
    }
    return new Answered(200, object.toString());
  }

  private void watch(HttpExchange exchange, int from) throws IOException {
    exchange.sendResponseHeaders(200, 0);
    OutputStream out = exchange.getResponseBody();
    out.flush();
    int position = from;
    while (true) {
      String event = next(position, from);
      if (event == null) {
        return;
      }
      out.write(event.getBytes(UTF_8));
      out.flush();
      if (event.contains("\"ERROR\"")) {
        return;
      }
      position++;
    }
  }

  private synchronized @Nullable String next(int position, int from) {
    while (!closed && from >= compacted && events.size() <= position) {
      try {
        wait();
      } catch (InterruptedException e) {
        return null;
      }
    }
    if (closed) {
      return null;
    }
    return from < compacted
        ? event("ERROR", Json.MAPPER.createObjectNode().put("code", 410))
        : events.get(position);
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    server.stop(0);
    threads.shutdownNow();
  }
}
