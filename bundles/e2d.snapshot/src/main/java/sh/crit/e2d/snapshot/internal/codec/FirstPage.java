package sh.crit.e2d.snapshot.internal.codec;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;

/** The beginning of a database file: a page header of 16 bytes, then bbolt's meta structure. */
public final class FirstPage {
  public static final int BYTES = 64;

  private static final int MAGIC = 0xED0CDAED;
  private static final int MAGIC_AT = 16;
  private static final int PAGE_SIZE_AT = 24;
  private static final int PAGES_AT = 56;

  private final byte[] head = new byte[BYTES];
  private int filled;

  /** Whether a file with this beginning is a database. */
  public static boolean begins(byte[] file) {
    FirstPage page = new FirstPage();
    return page.add(file, 0, file.length) && page.isDatabase();
  }

  /** Collects the file's first bytes, and returns whether it has all {@code BYTES} of them. */
  public boolean add(byte[] bytes, int offset, int length) {
    int take = Math.min(length, head.length - filled);
    System.arraycopy(bytes, offset, head, filled, take);
    filled += take;
    return filled == head.length;
  }

  /** Whether the bytes have bbolt's magic number, in either byte order. */
  public boolean isDatabase() {
    int found = ByteBuffer.wrap(head).getInt(MAGIC_AT);
    return found == MAGIC || Integer.reverseBytes(found) == MAGIC;
  }

  /** Whether the meta page says that the database is larger than the given size. */
  public boolean isLongerThan(long bytes) {
    return pageSize() > 0 && pages() > bytes / pageSize();
  }

  /**
   * Truncates the file to remove the unused space that bbolt has preallocated. Both meta pages are
   * read, because either may be the newer one.
   */
  public static void trim(FileChannel database) throws IOException {
    FirstPage first = at(database, 0);
    FirstPage second = at(database, first.pageSize());
    if (first.isDatabase() && second.isDatabase()) {
      database.truncate(Math.max(first.pages(), second.pages()) * first.pageSize());
    }
  }

  private static FirstPage at(FileChannel file, long position) throws IOException {
    FirstPage page = new FirstPage();
    page.add(Channels.newInputStream(file.position(position)).readNBytes(BYTES), 0, BYTES);
    return page;
  }

  private long pageSize() {
    return Integer.toUnsignedLong(fields().getInt(PAGE_SIZE_AT));
  }

  private long pages() {
    return fields().getLong(PAGES_AT);
  }

  private ByteBuffer fields() {
    ByteBuffer page = ByteBuffer.wrap(head);
    return page.getInt(MAGIC_AT) == MAGIC ? page : page.order(ByteOrder.LITTLE_ENDIAN);
  }
}
