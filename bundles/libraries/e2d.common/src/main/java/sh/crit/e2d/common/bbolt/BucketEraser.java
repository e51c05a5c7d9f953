package sh.crit.e2d.common.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * Empties small buckets in place, in a database that nobody has open. bbolt pages have no
 * checksums, so an emptied bucket is as good as one that bbolt wrote.
 */
public final class BucketEraser {
  private BucketEraser() {}

  /**
   * Empties a bucket. If the bucket has pages below its root page, they are leaked.
   *
   * @return whether the bucket had any content
   */
  public static boolean empty(Path database, String bucket)
      throws IOException, CorruptDataException {
    long header;
    try (BoltFile file = BoltFile.open(database)) {
      Optional<BoltBucket> found = file.root().bucket(bucket);
      if (found.isEmpty() || found.get().lastKey().isEmpty()) {
        return false;
      }
      header = found.get().rootPage().position();
    }
    try (FileChannel channel = FileChannel.open(database, StandardOpenOption.WRITE)) {
      ByteBuffer leafWithoutElements = ByteBuffer.allocate(2 * Short.BYTES);
      leafWithoutElements.order(ByteOrder.nativeOrder()).putShort(0, (short) BoltPage.LEAF);
      long position = header + BoltPage.FLAGS;
      while (leafWithoutElements.hasRemaining()) {
        position += channel.write(leafWithoutElements, position);
      }
    }
    return true;
  }
}
