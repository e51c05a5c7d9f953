package sh.crit.e2d.snapshot.internal.codec;

import com.sun.jna.Function;
import com.sun.jna.Memory;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.util.Arrays;

/** Compresses with ISA-L, about seven times as fast as zlib's lowest level, and smaller. */
final class IsalDeflater implements BlockDeflater {
  /** The structure has 82,384 bytes; unused memory costs nothing. */
  private static final int STREAM_BYTES = 128 << 10;

  /**
   * The memory for hash table and tokens: the library's "large" size for this level. Less memory
   * compresses worse.
   */
  private static final int LEVEL_BYTES = 324 << 10;

  /**
   * From 0 to 3. Level 1 is hardly faster and compresses worse; level 3 takes three times as long.
   */
  private static final int LEVEL = 2;

  private static final int NEXT_IN = 0;
  private static final int AVAILABLE_IN = 8;
  private static final int NEXT_OUT = 16;
  private static final int AVAILABLE_OUT = 24;
  private static final int LEVEL_NUMBER = 40;
  private static final int LEVEL_SIZE = 44;
  private static final int LEVEL_BUFFER = 48;
  private static final int END_OF_STREAM = 56;
  private static final int FLUSH = 58;
  private static final int WRAPPER = 60;
  private static final short SYNC_FLUSH = 1;

  private static final int ROOM = DeflateBlock.BYTES + DeflateBlock.SLACK;

  private final Isal isal;
  private final Memory memory;
  private final Pointer stream;
  private final Pointer window;
  private final Pointer input;
  private final Pointer room;
  private byte[] output = new byte[ROOM];

  IsalDeflater(Isal isal) {
    this.isal = isal;
    int levelAt = STREAM_BYTES;
    int windowAt = levelAt + LEVEL_BYTES;
    int inputAt = windowAt + DeflateBlock.WINDOW;
    int roomAt = inputAt + DeflateBlock.BYTES;
    this.memory = new Memory(roomAt + ROOM);
    this.stream = memory.share(0);
    this.window = memory.share(windowAt);
    this.input = memory.share(inputAt);
    this.room = memory.share(roomAt);
    isal.initialize().invokeVoid(new Object[] {stream});
    stream.setInt(LEVEL_NUMBER, LEVEL);
    stream.setInt(LEVEL_SIZE, LEVEL_BYTES);
    stream.setPointer(LEVEL_BUFFER, memory.share(levelAt));
    stream.setShort(END_OF_STREAM, (short) 0);
    stream.setShort(FLUSH, SYNC_FLUSH);
    stream.setShort(WRAPPER, (short) 0);
  }

  @Override
  public int deflate(byte[] before, int windowed, byte[] piece, int length) throws IOException {
    window.write(0, before, 0, windowed);
    input.write(0, piece, 0, length);
    isal.reset().invokeVoid(new Object[] {stream});
    if (windowed > 0) {
      call(isal.setDictionary(), stream, window, windowed);
    }
    stream.setPointer(NEXT_IN, input);
    stream.setInt(AVAILABLE_IN, length);
    int produced = 0;
    int made;
    do {
      made = fillRoom();
      if (output.length - produced < made) {
        output = Arrays.copyOf(output, produced + made);
      }
      room.read(0, output, produced, made);
      produced += made;
      // Unused room in the output means that the library holds nothing back.
    } while (made == ROOM);
    return produced;
  }

  /** Compresses until the input or the room is used up, and returns the size of the result. */
  private int fillRoom() throws IOException {
    stream.setPointer(NEXT_OUT, room);
    stream.setInt(AVAILABLE_OUT, ROOM);
    call(isal.deflate(), stream);
    int left = stream.getInt(AVAILABLE_OUT);
    if (left < 0 || left > ROOM || (left > 0 && stream.getInt(AVAILABLE_IN) != 0)) {
      throw new IOException(isal.name() + " left " + left + " of " + ROOM + " bytes of room");
    }
    return ROOM - left;
  }

  private void call(Function function, Object... arguments) throws IOException {
    int result = function.invokeInt(arguments);
    if (result != 0) {
      throw new IOException(isal.name() + " refused to compress, with result " + result);
    }
  }

  @Override
  public byte[] output() {
    return output;
  }

  @Override
  public void close() {
    memory.close();
  }
}
