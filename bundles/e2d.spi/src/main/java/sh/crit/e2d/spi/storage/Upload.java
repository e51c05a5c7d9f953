package sh.crit.e2d.spi.storage;

import java.io.OutputStream;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;

/**
 * An object that is being written; its size need not be known.
 *
 * <p><b>Threading.</b> One thread at a time. <b>Cancellation.</b> {@link #close} without {@link
 * #complete} ends the upload and removes its data.
 */
@ConsumerType
public interface Upload extends AutoCloseable {
  /** Receives the content; need not be closed. If it fails, the upload has failed. */
  OutputStream stream();

  /**
   * Makes the complete object durable and visible.
   *
   * @param condition must hold at that moment
   * @return the new object
   * @throws E2dException PRECONDITION_FAILED if the condition does not hold, then the previous
   *     object is unchanged; others as in {@link Store}
   */
  StoredObject complete(Condition condition) throws E2dException;

  @Override
  void close();
}
