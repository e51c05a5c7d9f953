package sh.crit.e2d.spi.storage;

import java.io.OutputStream;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;

/**
 * An object that is being written; its size need not be known in advance.
 *
 * <p><b>Threading.</b> Not thread-safe. <b>Cancellation.</b> Calling {@link #close} without {@link
 * #complete} aborts the upload and removes its data.
 */
@ConsumerType
public interface Upload extends AutoCloseable {
  /**
   * Returns the stream for the content, which need not be closed. A failed write fails the upload.
   */
  OutputStream stream();

  /**
   * Makes the complete object durable and visible.
   *
   * @param condition the condition that must hold when the object becomes visible
   * @return the metadata of the new object
   * @throws E2dException PRECONDITION_FAILED if the condition does not hold, in which case the
   *     previous object is unchanged; other codes as in {@link Store}
   */
  StoredObject complete(Condition condition) throws E2dException;

  @Override
  void close();
}
