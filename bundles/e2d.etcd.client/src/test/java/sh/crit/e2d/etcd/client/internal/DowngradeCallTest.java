package sh.crit.e2d.etcd.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.StatusResponse;
import org.junit.jupiter.api.Test;

/** Reads what only etcd 3.6 and later report. */
class DowngradeCallTest {
  private static UnknownFieldSet.Field field(ByteString value) {
    return UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build();
  }

  private static StatusResponse status(boolean enabled) {
    UnknownFieldSet.Builder info =
        UnknownFieldSet.newBuilder().addField(2, field(ByteString.copyFromUtf8("3.6.0")));
    if (enabled) {
      info.addField(1, UnknownFieldSet.Field.newBuilder().addVarint(1).build());
    }
    return StatusResponse.newBuilder()
        .setUnknownFields(
            UnknownFieldSet.newBuilder()
                .addField(11, field(ByteString.copyFromUtf8("3.7.0")))
                .addField(13, field(info.build().toByteString()))
                .build())
        .build();
  }

  @Test
  void readsStorageVersionAndDowngrade() {
    assertEquals("3.7", DowngradeCall.storage(status(true)));
    assertEquals("3.6", DowngradeCall.target(status(true)));
    assertEquals("", DowngradeCall.target(status(false)));
    assertEquals("", DowngradeCall.storage(StatusResponse.getDefaultInstance()));
    assertEquals("", DowngradeCall.target(StatusResponse.getDefaultInstance()));
  }
}
