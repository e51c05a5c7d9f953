package sh.crit.e2d.keyspace.internal.undelete;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.etcd.data.Bytes;

/** Reads one object in each encoding of the API server. A character stands for a byte. */
class ObjectMetaTest {
  private static final String PROTOBUF =
      "k8s\0"
          + field(1, field(2, "Pod"))
          + field(
              2,
              field(
                  1,
                  field(5, "u1")
                      + "\070\201\001"
                      + field(9, "\010\001")
                      + field(
                          13,
                          field(1, "Job")
                              + field(3, "j")
                              + field(4, "u0")
                              + field(5, "batch/v1")
                              + "\060\001")));
  private static final String CBOR =
      "\331\331\367\242"
          + strings("spec")
          + "\203\031\001\002\366\241"
          + strings("metadata")
          + "\326"
          + strings("x", "metadata")
          + "\243"
          + strings("uid", "u1", "deletionTimestamp", "2026", "ownerReferences")
          + "\201\244"
          + strings("uid", "u0", "kind", "Job", "name", "j", "apiVersion", "batch/v1");
  private static final String JSON =
      """
      {"data":{"metadata":{"uid":"x"}},"metadata":{"deletionTimestamp":"2026","labels":{"uid":"y"},
      "ownerReferences":[{"apiVersion":"batch/v1","controller":true,"kind":"Job","name":"j",
      "uid":"u0"}],"uid":"u1"}}\
      """;

  private static String field(int number, String content) {
    return "" + (char) (number * 8 + 2) + (char) content.length() + content;
  }

  private static String strings(String... texts) {
    return Stream.of(texts)
        .map(text -> (char) (0x40 + text.length()) + text)
        .collect(Collectors.joining());
  }

  private static Optional<ObjectMeta> read(String value) {
    return ObjectMeta.of(Bytes.of(value.getBytes(StandardCharsets.ISO_8859_1)));
  }

  @Test
  void allEncodingsTellTheSame() {
    ObjectMeta meta =
        new ObjectMeta("u1", true, List.of(new ObjectMeta.Owner("batch/v1", "Job", "j", "u0")));
    for (String value : List.of(PROTOBUF, CBOR, JSON)) {
      assertEquals(Optional.of(meta), read(value));
    }
    assertFalse(read("{\"metadata\":{\"deletionTimestamp\":null}}").orElseThrow().terminating());
    assertEquals(Optional.empty(), read("k8s:enc:aesgcm:v1:key:abc"));
  }

  @Test
  void damagedValuesCauseNoFailure() {
    for (String value : List.of(PROTOBUF, CBOR, JSON)) {
      for (int at = 0; at < value.length() - 1; at++) {
        assertEquals(Optional.empty(), read(value.substring(0, at)));
        for (char b : "\0\033\133\177\233\273\377\\".toCharArray()) {
          var _ = read(value.substring(0, at) + b + value.substring(at + 1));
        }
      }
    }
  }
}
