package sh.crit.e2d.spi.storage;

import java.util.function.UnaryOperator;
import sh.crit.e2d.api.error.E2dException;

/**
 * Adapts a plugin's upload, which identifies the object by its full key in the bucket, to the
 * relative names and the errors that the store uses.
 *
 * @param errors converts the plugin's errors
 */
record NamedChunks(String name, ChunkedUpload.Chunks chunks, UnaryOperator<E2dException> errors)
    implements ChunkedUpload.Chunks {
  @Override
  public void send(byte[] chunk) throws E2dException {
    try {
      chunks.send(chunk);
    } catch (E2dException e) {
      throw errors.apply(e);
    }
  }

  @Override
  public StoredObject finish(byte[] rest, Condition condition) throws E2dException {
    try {
      return HttpStore.named(name, chunks.finish(rest, condition));
    } catch (E2dException e) {
      throw errors.apply(e);
    }
  }

  @Override
  public void clear() throws E2dException {
    chunks.clear();
  }
}
