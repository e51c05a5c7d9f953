package sh.crit.e2d.etcd.client.internal.changes;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.WireFormat;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;

/**
 * An etcd transaction that is encoded while it is built, and whose response is summarized while it
 * is read. This saves memory: a hundred thousand operations would take ten times as much as Java
 * objects.
 */
final class ChangeRequest {
  private static final MethodDescriptor<ByteString, Answer> METHOD =
      KVGrpc.getTxnMethod().toBuilder(new Requests(), new Answers()).build();

  /** Operations are encoded in groups of about this many bytes. */
  private static final int GROUP_BYTES = 64 << 10;

  /** The groups encoded so far, concatenated. Protobuf parses them as one merged message. */
  private ByteString encoded = ByteString.EMPTY;

  private TxnRequest.Builder group = TxnRequest.newBuilder();
  private long bytes;

  /**
   * A summary of etcd's response.
   *
   * @param deleted the number of deleted keys
   * @param reads the responses to the range requests that are not nested
   */
  record Answer(boolean succeeded, long revision, long deleted, List<ResponseOp> reads) {}

  void onlyIf(Compare.Builder condition) {
    Compare built = condition.build();
    group.addCompare(built);
    grown(built.getSerializedSize());
  }

  void then(RequestOp.Builder operation) {
    RequestOp built = operation.build();
    group.addSuccess(built);
    grown(built.getSerializedSize());
  }

  void otherwise(RequestOp.Builder operation) {
    group.addFailure(operation);
  }

  private void grown(int more) {
    // Add two bytes for the protobuf tag and length that precede each element.
    bytes += more + 2;
    if (bytes - encoded.size() > GROUP_BYTES) {
      encode();
    }
  }

  private void encode() {
    encoded = encoded.concat(group.build().toByteString());
    group = TxnRequest.newBuilder();
    bytes = encoded.size();
  }

  /** The approximate size of the request. */
  long bytes() {
    return bytes;
  }

  Answer send(UnaryCalls calls) throws E2dException {
    encode();
    return calls.call(METHOD, encoded);
  }

  private static final class Requests implements MethodDescriptor.Marshaller<ByteString> {
    @Override
    public InputStream stream(ByteString request) {
      return request.newInput();
    }

    @Override
    public ByteString parse(InputStream stream) {
      throw new UnsupportedOperationException("requests are only sent");
    }
  }

  private static final class Answers implements MethodDescriptor.Marshaller<Answer> {
    private static final ExtensionRegistryLite NONE = ExtensionRegistryLite.getEmptyRegistry();

    @Override
    public InputStream stream(Answer answer) {
      throw new UnsupportedOperationException("answers are only received");
    }

    @Override
    public Answer parse(InputStream stream) {
      try {
        return read(CodedInputStream.newInstance(stream));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private static Answer read(CodedInputStream in) throws IOException {
      boolean succeeded = false;
      long revision = 0;
      long deleted = 0;
      List<ResponseOp> reads = new ArrayList<>();
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (WireFormat.getTagFieldNumber(tag)) {
          case TxnResponse.HEADER_FIELD_NUMBER ->
              revision = in.readMessage(ResponseHeader.parser(), NONE).getRevision();
          case TxnResponse.SUCCEEDED_FIELD_NUMBER -> succeeded = in.readBool();
          case TxnResponse.RESPONSES_FIELD_NUMBER -> {
            ResponseOp response = in.readMessage(ResponseOp.parser(), NONE);
            deleted += deleted(response);
            if (response.hasResponseRange()) {
              reads.add(response);
            }
          }
          default -> in.skipField(tag);
        }
      }
      return new Answer(succeeded, revision, deleted, reads);
    }

    private static long deleted(ResponseOp response) {
      long deleted = response.getResponseDeleteRange().getDeleted();
      for (ResponseOp nested : response.getResponseTxn().getResponsesList()) {
        deleted += deleted(nested);
      }
      return deleted;
    }
  }
}
