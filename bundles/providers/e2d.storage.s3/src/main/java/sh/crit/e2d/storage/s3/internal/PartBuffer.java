package sh.crit.e2d.storage.s3.internal;

import java.io.ByteArrayInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import software.amazon.awssdk.core.sync.RequestBody;

/** The buffer of an upload, which holds one part at a time. */
final class PartBuffer {
  private static final int FIRST = 1 << 16;

  private byte[] bytes = new byte[FIRST];
  private int length;

  int length() {
    return length;
  }

  /** Appends as many bytes as still fit into a part of partSize bytes, and returns their number. */
  int take(byte[] from, int offset, int count, int partSize) {
    int taken = Math.min(count, partSize - length);
    if (length + taken > bytes.length) {
      // Grow by doubling, so that a small object needs little memory, but never beyond the part
      // size.
      int space = Math.max(length + taken, (int) Math.min(partSize, bytes.length * 2L));
      bytes = Arrays.copyOf(bytes, space);
    }
    System.arraycopy(from, offset, bytes, length, taken);
    length += taken;
    return taken;
  }

  /** Returns the part as a request body, without copying it. A retry can read the body again. */
  RequestBody body() {
    return RequestBody.fromContentProvider(
        () -> new ByteArrayInputStream(bytes, 0, length), length, "application/octet-stream");
  }

  String md5() {
    try {
      MessageDigest digest = MessageDigest.getInstance("MD5");
      digest.update(bytes, 0, length);
      return Base64.getEncoder().encodeToString(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has MD5", e);
    }
  }

  void clear() {
    length = 0;
  }
}
