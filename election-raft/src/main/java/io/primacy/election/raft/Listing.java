package io.primacy.election.raft;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Lists the paths of all records, page by page. A page is read like a record, so the protocol needs
 * no new message: a voter of an earlier release simply answers that there is no such record.
 * Records are never deleted and keep their order, so a page is identified by the position of its
 * first path.
 */
final class Listing {

  private static final String PLACE = "primacy/listing.of.records/";
  private static final Pattern PAGE = Pattern.compile(Pattern.quote(PLACE) + "(\\d{1,9})");

  private Listing() {}

  /** Returns the path of the page that starts at this position. */
  static String place(int position) {
    return PLACE + position;
  }

  static boolean isPlace(String path) {
    return path.startsWith(PLACE) && PAGE.matcher(path).matches();
  }

  /**
   * Returns a page with as many paths as fit into a record, one per line. The page after the last
   * path is empty.
   */
  static StoredRecord page(String place, Collection<String> paths) {
    int position = Integer.parseInt(place.substring(PLACE.length()));
    ByteArrayOutputStream page = new ByteArrayOutputStream();
    for (Iterator<String> rest = paths.stream().skip(position).iterator(); rest.hasNext(); ) {
      byte[] line = (rest.next() + "\n").getBytes(StandardCharsets.UTF_8);
      if (page.size() + line.length > StoredRecord.MAX_BYTES) {
        break;
      }
      page.writeBytes(line);
    }
    return new StoredRecord(1, page.toByteArray());
  }

  /**
   * Reads pages until the last one, or until more than {@code limit} paths are found. Completes
   * with empty if the voter's release cannot list records.
   *
   * @param read reads one page within a time limit
   */
  static CompletableFuture<Optional<Set<String>>> all(
      Function<String, CompletableFuture<Optional<StoredRecord>>> read, int limit) {
    return from(new ArrayList<>(), read, limit);
  }

  private static CompletableFuture<Optional<Set<String>>> from(
      List<String> found,
      Function<String, CompletableFuture<Optional<StoredRecord>>> read,
      int limit) {
    return read.apply(place(found.size()))
        .thenCompose(
            page -> {
              if (page.isEmpty()) {
                return CompletableFuture.completedFuture(Optional.empty());
              }
              List<String> paths =
                  new String(page.get().value(), StandardCharsets.UTF_8).lines().toList();
              found.addAll(paths);
              if (!paths.isEmpty() && found.size() <= limit) {
                return from(found, read, limit);
              }
              // The cluster id is not a real record. It is removed only after the last page,
              // because voters of all releases count it in their positions.
              found.remove(ClusterId.PATH);
              return CompletableFuture.completedFuture(Optional.of(Set.copyOf(found)));
            });
  }
}
