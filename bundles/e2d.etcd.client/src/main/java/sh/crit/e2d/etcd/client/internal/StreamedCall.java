package sh.crit.e2d.etcd.client.internal;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * A gRPC call whose responses are read field by field, so that they may be larger than the heap.
 * jetcd and gRPC hold each message in memory as a whole, and etcd puts a revision of any size into
 * one message. Each call has its own connection. Not thread-safe.
 */
public final class StreamedCall implements AutoCloseable {

  private final ChannelPool channels;
  private final String operation;
  private final String url;
  private final AnswerBytes answers;
  private final CodedInputStream fields;
  private boolean inMessage;
  private int outerLimit;

  /** Reads the value of a field. */
  public interface Reading<T> {
    T from(CodedInputStream fields) throws IOException;
  }

  private StreamedCall(ChannelPool channels, String operation, String url, AnswerBytes answers) {
    this.channels = channels;
    this.operation = operation;
    this.url = url;
    this.answers = answers;
    this.fields = CodedInputStream.newInstance(answers);
  }

  /**
   * Starts a call and sends its only request, without waiting for a response.
   *
   * @param silence how long this call and each later read may wait for data
   */
  public static StreamedCall open(
      String operation,
      String url,
      ChannelPool channels,
      MethodDescriptor<?, ?> method,
      MessageLite request,
      Duration silence)
      throws E2dException {
    try {
      return new StreamedCall(
          channels, operation, url, channels.stream(url, method, request, silence));
    } catch (IOException e) {
      throw EtcdErrors.of(operation, url, e);
    }
  }

  /** Removes the timeout for all further reads. */
  public void waitForEver() {
    answers.waitForEver();
  }

  /** Whether a response message has been read only in part. */
  public boolean inMessage() {
    return inMessage;
  }

  /**
   * Moves to the next field, which may be in the next message. The caller must then read or skip
   * the field.
   *
   * @return the field's tag, or 0 at the end of each message
   * @throws E2dException if the call fails; also if it ends normally, with the code UNREACHABLE
   */
  public int nextTag() throws E2dException {
    return read(in -> {
      if (!inMessage) {
        begin();
      }
      int tag = in.readTag();
      if (tag == 0) {
        if (in.getBytesUntilLimit() != 0) {
          throw new EOFException();
        }
        in.popLimit(outerLimit);
        inMessage = false;
      }
      return tag;
    });
  }

  private void begin() throws IOException {
    fields.resetSizeCounter();
    if (fields.isAtEnd()) {
      throw new EOFException();
    }
    if (fields.readRawByte() != 0) {
      throw new IOException("the answer is compressed");
    }
    int length = Integer.reverseBytes(fields.readRawLittleEndian32());
    fields.resetSizeCounter();
    outerLimit = fields.pushLimit(length);
    inMessage = true;
  }

  /** Reads the value of the current field. */
  public <T> T read(Reading<T> reading) throws E2dException {
    try {
      return reading.from(fields);
    } catch (IOException e) {
      throw EtcdErrors.of(operation, url, e);
    } catch (StatusRuntimeException e) {
      throw channels.failure(operation, url, e, ErrorCode.UNREACHABLE);
    }
  }

  /** Skips the value of the current field. */
  public void skip(int tag) throws E2dException {
    read(in -> in.skipField(tag));
  }

  @Override
  public void close() {
    answers.close();
  }
}
