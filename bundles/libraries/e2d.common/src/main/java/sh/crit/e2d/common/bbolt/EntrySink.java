package sh.crit.e2d.common.bbolt;

import java.io.IOException;

/** Receives the entries of a bucket in the order of their keys. */
public interface EntrySink {
  /**
   * Handles one entry.
   *
   * @param bytes contains the key, directly followed by the value; valid only during this call
   * @param at the index at which the key begins
   */
  void take(byte[] bytes, int at, int keyLength, int valueLength)
      throws IOException, CorruptDataException;
}
