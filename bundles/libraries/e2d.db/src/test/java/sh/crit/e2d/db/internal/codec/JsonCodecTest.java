package sh.crit.e2d.db.internal.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonCodecTest {
  private static final JsonCodec CODEC = JsonCodec.INSTANCE;

  private static Optional<List<Map<String, Object>>> together(String... rows) {
    return CODEC.decodeAll(Arrays.stream(rows).map(ByteString::copyFromUtf8).toList());
  }

  @Test
  void severalDocumentsAreReadLikeSingleOnes() {
    String[] rows = {
      "{}", "{\"a\":[1,{\"b\":\"],[\"}],\"c\":1.5}", " {\"n\":null,\"a\":\"\u00e9\\u00e9\"} "
    };
    List<Map<String, Object>> alone =
        Arrays.stream(rows)
            .map(row -> CODEC.decode(ByteString.copyFromUtf8(row).toByteArray()))
            .toList();
    assertEquals(Optional.of(alone), together(rows));
  }

  @Test
  void invalidDocumentsAreNotSkipped() {
    assertEquals(Optional.empty(), together("{}", "", "{}"));
    assertEquals(Optional.empty(), together("{}", "7"));
    assertEquals(Optional.empty(), together("{}", "{\"a\":1"));
    assertEquals(Optional.empty(), together("{},{}"));
    assertEquals(Optional.empty(), together("{\"a\":[1", "2]}"));
    assertEquals(Optional.empty(), together("{}]", "{}"));
    assertEquals(Optional.empty(), together("{}", "{}] []"));
  }

  @Test
  void valuesMayBeAsLongAsEtcdAccepts() {
    for (Object value : List.of("x".repeat(20_000_001), BigInteger.TEN.pow(2000))) {
      Map<String, Object> document = Map.of("value", value);
      assertTrue(document.equals(CODEC.decode(CODEC.encode(document))));
    }
  }
}
