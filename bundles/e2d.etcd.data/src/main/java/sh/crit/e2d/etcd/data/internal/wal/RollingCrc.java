package sh.crit.e2d.etcd.data.internal.wal;

import java.util.zip.CRC32C;

/**
 * The running checksum (CRC-32C) of all records in all segments. Unlike the JDK's class it can
 * start from the value that a segment declares.
 */
final class RollingCrc {
  /**
   * The polynomial with its bits reversed; the highest bit is set, which makes a step reversible.
   */
  private static final int POLYNOMIAL = 0x82F63B78;

  private final CRC32C crc = new CRC32C();

  void update(byte[] data) {
    crc.update(data, 0, data.length);
  }

  int value() {
    return (int) crc.getValue();
  }

  /**
   * Continues as if the data so far had this checksum. Feeds in the four bytes that produce this
   * value from the initial state, which it finds by running the register's 32 shifts backwards.
   */
  void set(int value) {
    crc.reset();
    if (value == 0) {
      return;
    }
    int register = ~value;
    for (int i = 0; i < Integer.SIZE; i++) {
      register = register < 0 ? ((register ^ POLYNOMIAL) << 1) | 1 : register << 1;
    }
    int bytes = ~register;
    for (int i = 0; i < Integer.BYTES; i++) {
      crc.update(bytes >>> (8 * i));
    }
  }
}
