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
 * no message for it. Records are never deleted and keep their order, so a page is identified by the
 * position of its first path.
 */
final class Listing {

  private static final String PAGE_PREFIX = "primacy/listing.of.records/";
  private static final Pattern PAGE_PATTERN =
      Pattern.compile(Pattern.quote(PAGE_PREFIX) + "(\\d{1,9})");

  private Listing() {}

  /** Returns the path of the page that starts at this position. */
  static String pagePath(int position) {
    return PAGE_PREFIX + position;
  }

  static boolean isPagePath(String path) {
    return path.startsWith(PAGE_PREFIX) && PAGE_PATTERN.matcher(path).matches();
  }

  /**
   * Returns a page with as many paths as fit into a record, one per line. The page after the last
   * path is empty.
   */
  static StoredRecord page(String pagePath, Collection<String> paths) {
    int position = Integer.parseInt(pagePath.substring(PAGE_PREFIX.length()));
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
   * @param pageReader reads one page within a time limit
   */
  static CompletableFuture<Optional<Set<String>>> readAll(
      Function<String, CompletableFuture<Optional<StoredRecord>>> pageReader, int limit) {
    return readRemaining(new ArrayList<>(), pageReader, limit);
  }

  private static CompletableFuture<Optional<Set<String>>> readRemaining(
      List<String> found,
      Function<String, CompletableFuture<Optional<StoredRecord>>> pageReader,
      int limit) {
    return pageReader
        .apply(pagePath(found.size()))
        .thenCompose(page -> {
          if (page.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
          }
          List<String> paths =
              new String(page.get().value(), StandardCharsets.UTF_8).lines().toList();
          found.addAll(paths);
          if (!paths.isEmpty() && found.size() <= limit) {
            return readRemaining(found, pageReader, limit);
          }
          // The cluster id is not a real record. It is removed only after the last page,
          // because voters of all releases count it in their positions.
          found.remove(ClusterId.PATH);
          return CompletableFuture.completedFuture(Optional.of(Set.copyOf(found)));
        });
  }
}
