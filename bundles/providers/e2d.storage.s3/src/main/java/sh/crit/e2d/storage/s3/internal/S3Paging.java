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
 * Reads all pages of an S3 listing. The SDK's paginators are not used, because they stop silently
 * at a truncated page without a continuation token, and never stop if a token is repeated.
 */
final class S3Paging {
  /** The default and maximum page size of Amazon S3. */
  static final int PAGE_SIZE = 1000;

  private S3Paging() {}

  /**
   * The position at which a page begins. Missing values are null, as in the SDK.
   *
   * @param marker a continuation token or an object key
   * @param id the ID of a version or an upload with that key
   */
  record Cursor(String marker, String id) {
    static final Cursor START = new Cursor(null, null);

    Cursor {
      marker = "".equals(marker) ? null : marker;
      id = "".equals(id) ? null : id;
    }

    /**
     * Returns this cursor if it has both a marker and an ID, or else the cursor of the page's last
     * entry. Continuing from a key without an ID would skip that key's remaining entries.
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
      // Give up if the server repeats a page. Empty pages are exempt, because they are valid, for
      // example within a long run of delete markers.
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
   * Whether more pages may follow. If the server omits the IsTruncated flag, a full page is treated
   * as truncated. So is an empty page without a bucket name, because the SDK parses any unrelated
   * XML document as such a page.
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
