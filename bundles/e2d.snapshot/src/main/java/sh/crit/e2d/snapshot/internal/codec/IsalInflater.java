package sh.crit.e2d.snapshot.internal.codec;

import com.sun.jna.Memory;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Decompresses with ISA-L, in less than half of zlib's time. It replaces only the methods that
 * {@link GzipSource} needs, and begins with {@link #reset}.
 */
final class IsalInflater extends Inflater {
  private static final int NEXT_OUT = 0;
  private static final int AVAILABLE_OUT = 8;
  private static final int NEXT_IN = 16;
  private static final int AVAILABLE_IN = 32;
  private static final int BITS_READ_AHEAD = 36;
  private static final int BLOCK_STATE = 21_160;
  private static final int FINISHED = 5;

  private final Isal isal;

  /** The structure has 87,368 bytes. */
  private final Memory state = new Memory(128 << 10);

  private final Memory input = new Memory(PackedInput.BUFFER_BYTES);
  private final Memory output = new Memory(PackedInput.BUFFER_BYTES);
  private int given;

  IsalInflater(Isal isal) {
    this.isal = isal;
  }

  @Override
  public void reset() {
    isal.beginInflating().invokeVoid(new Object[] {state});
  }

  @Override
  public void setInput(byte[] bytes, int offset, int length) {
    input.write(0, bytes, offset, length);
    state.setPointer(NEXT_IN, input);
    state.setInt(AVAILABLE_IN, length);
    given = length;
  }

  @Override
  public int inflate(byte[] bytes, int offset, int length) throws DataFormatException {
    int room = Math.min(length, PackedInput.BUFFER_BYTES);
    state.setPointer(NEXT_OUT, output);
    state.setInt(AVAILABLE_OUT, room);
    int result = isal.inflate().invokeInt(new Object[] {state});
    if (result != 0) {
      throw new DataFormatException("ISA-L's result " + result);
    }
    int made = room - state.getInt(AVAILABLE_OUT);
    output.read(0, bytes, offset, made);
    return made;
  }

  @Override
  public boolean needsInput() {
    return state.getInt(AVAILABLE_IN) == 0;
  }

  @Override
  public boolean finished() {
    return state.getInt(BLOCK_STATE) == FINISHED;
  }

  @Override
  public int getRemaining() {
    return Math.min(given, state.getInt(AVAILABLE_IN) + state.getInt(BITS_READ_AHEAD) / Byte.SIZE);
  }

  @Override
  public void end() {
    super.end();
    state.close();
    input.close();
    output.close();
  }
}
