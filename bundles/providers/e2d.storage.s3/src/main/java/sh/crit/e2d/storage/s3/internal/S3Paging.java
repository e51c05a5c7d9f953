package sh.crit.e2d.storage.s3.internal;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * Follows the pages of a listing. The SDK's paginators stop silently at a truncated page without a
 * token, and never stop if a token is repeated.
 */
final class S3Paging {
  /** The default and maximum page size of Amazon S3. */
  static final int PAGE_SIZE = 1000;

  private S3Paging() {}

  /**
   * Where a page begins. Missing parts are null, as in the SDK.
   *
   * @param marker a continuation token or a key
   * @param id the ID of a version or an upload with that key
   */
  record Cursor(String marker, String id) {
    static final Cursor START = new Cursor(null, null);

    Cursor {
      marker = "".equals(marker) ? null : marker;
      id = "".equals(id) ? null : id;
    }

    /**
     * Returns this cursor if it has both parts, and otherwise that of the page's last entry. A key
     * without an ID would skip that key's other entries.
     */
    Cursor orAfter(Optional<Cursor> last) {
      return marker != null && id != null ? this : last.orElse(this);
    }
  }

  record Page<T>(List<T> entries, boolean truncated, Cursor next) {}

  interface Request<T> {
    Page<T> send(Cursor from) throws E2dException;
  }

  /**
   * Passes each page to the consumer. Returns false if the server's paging never reaches the last
   * page.
   */
  static <T> boolean readAll(Request<T> request, Consumer<List<T>> pages) throws E2dException {
    Set<Cursor> cursors = new HashSet<>();
    Set<List<T>> bounds = new HashSet<>();
    Cursor cursor = Cursor.START;
    do {
      Page<T> page = request.send(cursor);
      List<T> entries = page.entries();
      // Empty pages are valid, for example within a long run of delete markers.
      if (!entries.isEmpty()
          && !bounds.add(List.of(entries.get(0), entries.get(entries.size() - 1)))) {
        return false;
      }
      pages.accept(entries);
      if (!page.truncated()) {
        return true;
      }
      cursor = page.next();
    } while (cursor.marker() != null && cursors.add(cursor));
    return false;
  }

  /**
   * Whether more pages may follow. If the flag is missing, a full page counts as truncated, and so
   * does an empty response without a bucket name, because the SDK parses any XML as such a
   * response.
   */
  static boolean isTruncated(Boolean flag, String bucket, int entries, Integer maxKeys) {
    if (flag != null) {
      return flag;
    }
    return entries == 0
        ? bucket == null
        : entries >= Objects.requireNonNullElse(maxKeys, PAGE_SIZE);
  }

  static <T> Optional<T> last(List<T> entries) {
    return entries.stream().reduce((earlier, later) -> later);
  }

  static E2dException incomplete(Location location, String prefix) {
    String why =
        "the listing is incomplete, because the server does not return its next page; update the server or its proxy, or use another store";
    return S3Errors.make(ErrorCode.STORAGE_UNUSABLE, location, prefix, why, null);
  }
}
