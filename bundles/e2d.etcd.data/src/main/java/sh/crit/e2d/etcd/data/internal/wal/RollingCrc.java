package sh.crit.e2d.etcd.data.internal.wal;

import java.util.zip.CRC32C;

/**
 * The running checksum (CRC-32C) of all records in a write-ahead log. Unlike the JDK's class, it
 * can start from a given value, such as the one stored at the start of a WAL file.
 */
final class RollingCrc {
  /**
   * The CRC-32C polynomial with its bits reversed. Its highest bit is set, which lets {@code set}
   * undo a shift of the CRC register.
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
   * Sets the checksum to a given value. The JDK's class has no setter, so this resets it and feeds
   * in four bytes that produce the value. They are found by running the CRC register's 32 shifts
   * backwards.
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
