package io.primacy.election.jdbc.internal;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What nodes record about the server that hosts the tables, for use in a recovery on its successor.
 * It is stored as a row in the record table, because a node may lack permission to add a column to
 * the server table.
 *
 * @param owner the server or cluster that the server table named when the note was written. If the
 *     table names another one, the note is stale
 * @param name identifies the server even after it has stopped being the primary
 * @param place identifies the server's installation even after a restore has replaced its data
 * @param otherWritableAddresses the host and port of each other server that accepted writes while
 *     this one was the primary
 */
record ServerNote(
    String owner, String name, String place, SortedSet<String> otherWritableAddresses) {

  static final String PATH = "server";

  private static final int FIXED_LINES = 3;

  ServerNote withPlace(String newPlace) {
    return new ServerNote(owner, name, newPlace, otherWritableAddresses);
  }

  byte[] encode() {
    StringBuilder text = new StringBuilder(String.join("\n", owner, name, place));
    otherWritableAddresses.forEach(address -> text.append('\n').append(address));
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  static Optional<ServerNote> decode(byte[] bytes) {
    List<String> lines = List.of(new String(bytes, StandardCharsets.UTF_8).split("\n", -1));
    return lines.size() < FIXED_LINES
        ? Optional.empty()
        : Optional.of(
            new ServerNote(
                lines.get(0),
                lines.get(1),
                lines.get(2),
                new TreeSet<>(lines.subList(FIXED_LINES, lines.size()))));
  }
}
