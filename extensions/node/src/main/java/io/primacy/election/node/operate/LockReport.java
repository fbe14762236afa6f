package io.primacy.election.node.operate;

import io.primacy.election.LockSetView;
import io.primacy.election.LockSetView.Claim;
import io.primacy.election.NodeView;
import io.primacy.election.internal.text.Plural;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.Table;
import io.primacy.election.service.internal.SessionState;
import io.primacy.election.service.internal.StoredTime;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Help.Ansi;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Formats a set of locks as text or JSON. A <em>claim</em> is a node's request for a key, which
 * either holds the key or waits for it.
 *
 * @param now the wall clock of this machine, in milliseconds
 */
record LockReport(String namespace, LockSetView view, long now) {

  String text(Ansi ansi) {
    if (view.keys().isEmpty()) {
      return view.name() + ": no key is locked.";
    }
    Table table = new Table("key", "claim", "node", "session", "age#", "token#", "owner").compact();
    for (LockSetView.Key key : view.keys()) {
      addRow(table, key, "holds", key.holder());
      key.waiters().forEach(waiter -> addRow(table, key, "waits", waiter));
    }
    int waiters = view.keys().stream().mapToInt(key -> key.waiters().size()).sum();
    String heading =
        view.name()
            + ": "
            + Plural.of(view.keys().size(), "key")
            + ", "
            + Plural.of(waiters, "waiter");
    return Stream.concat(Stream.of(heading, table.render(ansi, 2).stripTrailing()), notes())
        .collect(Collectors.joining(System.lineSeparator()));
  }

  private void addRow(Table table, LockSetView.Key key, String role, Claim claim) {
    SessionState state = state(claim);
    table.row(
        quoteIfNeeded(key.key()),
        state == SessionState.ENDED ? "stale" : role,
        claim.node(),
        state == SessionState.RENEWED ? "alive" : Json.enumName(state),
        Texts.duration(Duration.ofMillis(ageMillis(claim))),
        Long.toString(claim.token().value()),
        claim.owner());
  }

  /** Quotes a key that is empty or has spaces at either end, which a table would otherwise hide. */
  private static String quoteIfNeeded(String key) {
    return key.isEmpty() || !key.equals(key.strip()) ? '"' + key + '"' : key;
  }

  private Stream<String> notes() {
    Set<SessionState> states =
        view.keys().stream()
            .flatMap(key -> Stream.concat(Stream.of(key.holder()), key.waiters().stream()))
            .map(this::state)
            .collect(Collectors.toSet());
    return Stream.of(SessionState.SILENT, SessionState.ENDED)
        .filter(states::contains)
        .map(state ->
            state == SessionState.SILENT
                ? "A silent node has not renewed its session. A waiter gets its keys after"
                    + " watching it for one lease."
                : "A stale claim belongs to a session that has ended. It blocks nobody, and"
                    + " disappears when a node next uses its record.")
        .map(note -> Table.wrapped(note, 0));
  }

  ObjectNode json() {
    ObjectNode json = Json.object().put("namespace", namespace).put("set", view.name());
    ArrayNode keys = json.putArray("keys");
    for (LockSetView.Key key : view.keys()) {
      ObjectNode entry = keys.addObject().put("key", key.key());
      entry.set("holder", json(key.holder()));
      List<ObjectNode> waiters = key.waiters().stream().map(this::json).toList();
      entry.putArray("waiters").addAll(waiters);
    }
    return json;
  }

  private ObjectNode json(Claim claim) {
    return Json.object()
        .put("node", claim.node())
        .put("incarnation", claim.session())
        .put("session_state", Json.enumName(state(claim)))
        .put("owner", claim.owner())
        .put("token", claim.token().value())
        .put("requested_at", StoredTime.instant(claim.requestedAt()).toString())
        .put("age_ms", ageMillis(claim));
  }

  private long ageMillis(Claim claim) {
    return Math.max(0, now - StoredTime.millis(claim.requestedAt()));
  }

  private SessionState state(Claim claim) {
    if (claim.sessionEnded()) {
      return SessionState.ENDED;
    }
    // Without its record, a session is not proven to be over, and its claims still block others.
    NodeView session = view.sessions().get(claim.node());
    return session != null && SessionState.of(session, claim.session(), now) == SessionState.RENEWED
        ? SessionState.RENEWED
        : SessionState.SILENT;
  }
}
