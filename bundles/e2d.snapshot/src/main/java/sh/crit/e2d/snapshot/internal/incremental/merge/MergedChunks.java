package sh.crit.e2d.snapshot.internal.incremental.merge;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.UnusableObjectException;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames.Place;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainFolder;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.incremental.chunk.UnlistedChunks;
import sh.crit.e2d.snapshot.internal.pipeline.CountedInput;
import sh.crit.e2d.snapshot.internal.pipeline.CountedOutput;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.Upload;

/**
 * Writes and reads merged chunks. A chunk is a stored batch of changes, and a merged chunk
 * concatenates the stored bytes of several original chunks. Merging therefore changes no hash, time
 * or encryption, and a reader can still get any original that it has listed.
 */
public final class MergedChunks {
  /**
   * The size limit of a merged chunk, both stored and unpacked. It equals the limit of an original
   * chunk, so that readers need no extra memory.
   */
  static final int MAX_BYTES = 4 << 20;

  private static final String OPERATION = "snapshot.delta";
  private static final byte[] MAGIC = "E2MERGE\n".getBytes(StandardCharsets.US_ASCII);
  private static final int ATTEMPTS = 5;

  private MergedChunks() {}

  /** Decodes the stored bytes of one original chunk. */
  public interface Decoder {
    Chunk decode(InputStream stored) throws IOException, E2dException;
  }

  private interface Receiver {
    void original(long number, Original stored) throws IOException, E2dException;
  }

  /** Stores neighbouring chunks, which may be merged ones, as one object. */
  static void write(
      Store store, List<ChainFolder.Listed> sources, String object, Condition condition)
      throws E2dException {
    String url = store.url(object);
    try (Upload upload = store.write(object)) {
      OutputStream out = new CountedOutput(upload.stream(), url);
      out.write(MAGIC);
      for (ChainFolder.Listed source : sources) {
        split(store, source, (number, stored) -> append(stored, out));
      }
      upload.complete(condition);
    } catch (IOException e) {
      throw Failures.of(OPERATION, url, e);
    }
  }

  private static void append(Original original, OutputStream out) throws IOException {
    out.write(ByteBuffer.allocate(Integer.BYTES).putInt(original.left).array());
    original.transferTo(out);
  }

  /**
   * Reads the stored bytes of an original or merged chunk, and checks that the originals in a
   * merged chunk are consecutive.
   */
  public static Chunk read(Store store, String object, InputStream stored, Decoder decoder)
      throws IOException, E2dException {
    Optional<Place> merged = place(store, object).filter(Place::isMerged);
    if (merged.isEmpty()) {
      return decoder.decode(stored);
    }
    String url = store.url(object);
    List<Chunk> originals = new ArrayList<>();
    split(
        url,
        merged.get(),
        stored,
        (number, bytes) -> {
          Chunk next = decoder.decode(bytes);
          if (!originals.isEmpty() && !next.continues(originals.get(originals.size() - 1))) {
            throw UnusableObjectException.damaged(
                url, "has another chunk in place of chunk " + number);
          }
          originals.add(next);
        });
    return Chunk.merged(object, originals);
  }

  /**
   * Opens the stored bytes of a chunk, even if it has been merged into a larger one since it was
   * listed.
   *
   * @throws E2dException NOT_FOUND if no object holds it
   */
  public static InputStream open(Store store, String object) throws IOException, E2dException {
    try {
      return store.read(object, 0);
    } catch (E2dException missing) {
      Failures.rethrowUnless(missing, ErrorCode.NOT_FOUND);
      Place wanted = place(store, object).orElseThrow(() -> missing);
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        ChainFolder folder = ChainFolder.list(store, wanted.base());
        Optional<ChainFolder.Listed> listed = folder.holder(wanted);
        ChainFolder.Listed holder =
            listed.isPresent()
                ? listed.get()
                : UnlistedChunks.holder(store, folder, wanted).orElseThrow(() -> missing);
        try {
          return extract(store, holder, wanted);
        } catch (E2dException e) {
          Failures.rethrowUnless(e, ErrorCode.NOT_FOUND);
        }
      }
      throw ChainFolder.changing(store.url(object));
    }
  }

  private static InputStream extract(Store store, ChainFolder.Listed holder, Place wanted)
      throws IOException, E2dException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    if (wanted.isMerged()) {
      out.write(MAGIC);
    }
    split(
        store,
        holder,
        (number, stored) -> {
          if (wanted.isMerged() && wanted.number() <= number && number <= wanted.last()) {
            append(stored, out);
          } else if (number == wanted.number()) {
            stored.transferTo(out);
          }
        });
    return new ByteArrayInputStream(out.toByteArray());
  }

  private static void split(Store store, ChainFolder.Listed chunk, Receiver receiver)
      throws IOException, E2dException {
    String url = store.url(chunk.object().name());
    try (InputStream in = new CountedInput(store.read(chunk.object().name(), 0), url)) {
      if (chunk.place().isMerged()) {
        split(url, chunk.place(), in, receiver);
      } else {
        receiver.original(
            chunk.place().number(), new Original(url, in, Math.toIntExact(chunk.object().size())));
      }
    }
  }

  private static void split(String url, Place place, InputStream stored, Receiver receiver)
      throws IOException, E2dException {
    InputStream in = new BufferedInputStream(stored);
    if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
      throw UnusableObjectException.damaged(url, "is not a merged chunk of changes");
    }
    for (long number = place.number(); number <= place.last(); number++) {
      int length =
          ByteBuffer.wrap(new Original(url, in, Integer.BYTES).readNBytes(Integer.BYTES)).getInt();
      if (length < 0 || length > MAX_BYTES) {
        throw UnusableObjectException.damaged(url, "has a chunk of impossible length");
      }
      Original original = new Original(url, in, length);
      receiver.original(number, original);
      original.skipNBytes(original.left);
    }
    if (in.read() >= 0) {
      throw UnusableObjectException.damaged(url, "has data after its end");
    }
  }

  /** A view of the next bytes of a stream. Closing the view leaves the stream open. */
  private static final class Original extends InputStream {
    private final String url;
    private final InputStream in;
    private int left;

    Original(String url, InputStream in, int length) {
      this.url = url;
      this.in = in;
      this.left = length;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (length == 0 || left == 0) {
        return length == 0 ? 0 : -1;
      }
      int read = in.read(bytes, offset, Math.min(length, left));
      if (read < 0) {
        throw UnusableObjectException.damaged(url, "ends too early");
      }
      left -= read;
      return read;
    }
  }

  private static Optional<Place> place(Store store, String object) {
    return new BackupObjectNames(store.newest()).place(object);
  }
}
