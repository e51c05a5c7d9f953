package sh.crit.e2d.keyspace.internal.values;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.etcd.data.Bytes;

/** Reads one object in each encoding of the API server. A character stands for a byte. */
class FieldsTest {
  private static final String PROTOBUF =
      "k8s\0\n\007\n\002v1\022\001K\022\026\022\024\010\254\002\022\001a\022\001b\032\006\n\001k\022\001v\042\001x";
  private static final String CBOR =
      "\331\331\367\243\112apiVersion\102v1\104kind\101K\104spec\244\101n\031\001\054"
          + "\101l\202\101a\141b\101m\241\101k\101v\101z\366";
  private static final String JSON =
      """
      {"apiVersion":"v1", "text":"\\"}]\\\\", "kind":"K",
       "spec": {"l":["a", "b"], "m":{"k":"v"}, "z":null, "n":300}}\
      """;
  private static final List<String> ENCODINGS = List.of(PROTOBUF, CBOR, JSON);

  private static Bytes bytes(String value) {
    return Bytes.of(value.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static List<Object> read(String value) {
    Fields spec = Fields.of(bytes(value)).first("spec:2");
    return List.of(
        Fields.type(bytes(value)),
        spec.number("n:1"),
        spec.texts("l:2"),
        spec.map("m:3"),
        spec.has("z:9"));
  }

  @Test
  void allEncodingsTellTheSame() {
    for (String value : ENCODINGS) {
      assertEquals(
          List.of("v1/K", OptionalLong.of(300), List.of("a", "b"), Map.of("k", "v"), false),
          read(value));
    }
  }

  @Test
  void damageCausesNoFailure() {
    for (String value : ENCODINGS) {
      for (int at = 0; at < value.length(); at++) {
        assertFalse(Fields.of(bytes(value.substring(0, at))).has("spec:2"));
        for (int b = 0; b < 256; b += 3) {
          assertEquals(5, read(value.substring(0, at) + (char) b + value.substring(at + 1)).size());
        }
      }
    }
  }
}
