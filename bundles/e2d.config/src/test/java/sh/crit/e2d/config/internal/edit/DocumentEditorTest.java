package sh.crit.e2d.config.internal.edit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;

/** An edit changes its keys, and no other character. */
class DocumentEditorTest {
  private static final DocumentEditor EDITOR = new DocumentEditor(Path.of("/etc/e2d.yaml"));

  /** A word after a minus is removed, and the others are keys with their values. */
  private static String edit(String text, String words) throws E2dException {
    Map<Boolean, List<String>> removed =
        Stream.of(words.split(" "))
            .collect(Collectors.partitioningBy(word -> word.startsWith("-")));
    return EDITOR.edit(
        text,
        SettingChange.parse(
            removed.get(false),
            removed.get(true).stream().map(word -> word.substring(1)).toList()));
  }

  static Stream<Arguments> values() {
    return Stream.of(
        Arguments.of(
            "cluster:\n  size: 1   # odd\n", "cluster.size 3", "cluster:\n  size: 3   # odd\n"),
        Arguments.of(
            "cluster: {size: 3}", "cluster.healing manual", "cluster: {size: 3, healing: manual}"),
        Arguments.of("cluster.size: 1\n", "cluster.size 5", "cluster.size: 5\n"),
        Arguments.of("Data-Dir: '/a'\n", "dataDir /b", "Data-Dir: '/b'\n"),
        Arguments.of("zone:\n", "zone no", "zone: \"no\"\n"),
        Arguments.of(
            "zone: a\r\n# end\r\n",
            "cluster.size 1",
            "zone: a\r\n# end\r\ncluster:\r\n  size: 1\r\n"),
        Arguments.of("# nothing", "zone a", "# nothing\nzone: a\n"),
        Arguments.of(
            "cluster:\n\tsize: 1\n",
            "snapshot.keep.all 2h",
            "cluster:\n\tsize: 1\nsnapshot:\n\tkeep:\n\t\tall: 2h\n"),
        Arguments.of(
            "snapshot: # later\nzone: a\n",
            "snapshot.file s3://b/e",
            "snapshot: # later\n  file: s3://b/e\nzone: a\n"),
        Arguments.of(
            "# \ud83d\ude00\u200b\nzone:\u00a0a\n",
            "zone b",
            "# \ud83d\ude00\u200b\nzone:\u00a0b\n"),
        Arguments.of(
            "{\n  \"zone\": \"a\"\n}\n",
            "cluster.size 1",
            "{\n  \"zone\": \"a\",\n  \"cluster\": {\"size\": 1}\n}\n"),
        Arguments.of(
            "alerts:\n  command: |\n    a\n\n# z\nzone: a\n",
            "alerts.command b#\"",
            "alerts:\n  command: \"b#\\\"\"\n\n# z\nzone: a\n"),
        Arguments.of("name: &n a\nzone: *n\n", "zone b", "name: &n a\nzone: b\n"),
        Arguments.of(
            "clientAddr: :1\n", "cluster.size 1", "clientAddr: :1\nrequiredClusterSize: 1\n"),
        Arguments.of(
            "apiVersion: v1alpha1\n", "listen.peer :2", "apiVersion: v1alpha1\npeerAddr: \":2\"\n"),
        Arguments.of(
            "healthCheckTimeout: [9]\nnmae: x\n",
            "healthCheckTimeout 9m",
            "healthCheckTimeout: 9m\nnmae: x\n"));
  }

  static Stream<Arguments> collections() {
    String peers = "discovery:\n  initialPeers:\n";
    return Stream.of(
        Arguments.of(
            peers + "  - a # one\n  - b # two\n",
            "discovery.initialPeers b,c",
            peers + "  # one\n  - b # two\n  - c\n"),
        Arguments.of(
            "discovery: {initialPeers: [a, b]}",
            "discovery.initialPeers b,[::1]:7",
            "discovery: {initialPeers: [b, \"[::1]:7\"]}"),
        Arguments.of(
            "discovery: {initialPeers: a b}",
            "discovery.initialPeers [c]",
            "discovery: {initialPeers: [c]}"),
        Arguments.of(
            "etcd:\n  flags:\n    --a_b: 1\n",
            "etcd.flags.a-b 2 etcd.flags.c x,y",
            "etcd:\n  flags:\n    --a_b: 2\n    c: \"x,y\"\n"),
        Arguments.of(
            "etcd: {flags: {a: 1, b: 2}}",
            "etcd.flags b=2,c=x,y",
            "etcd: {flags: {b: 2, c: \"x,y\"}}"),
        Arguments.of(
            "etcd:\n  flags:\n    - a=1\n",
            "etcd.flags.b 2",
            "etcd:\n  flags:\n    a: 1\n    b: 2\n"),
        Arguments.of(
            "plugins:\n  settings:\n    p:\n      a: 1\n",
            "plugins.settings.p.b 2",
            "plugins:\n  settings:\n    p:\n      a: 1\n      b: 2\n"),
        Arguments.of(
            peers + "    - a\nzone: a\n",
            "-discovery.initialPeers discovery.type file discovery.matches.path /p",
            "discovery:\n  type: file\n  matches:\n    path: /p\nzone: a\n"));
  }

  static Stream<Arguments> removals() {
    return Stream.of(
        Arguments.of(
            "# c\ncluster:\n  # s\n  size: 1 # t\nzone: a\n",
            "-cluster.size",
            "# c\n  # s\n  # t\nzone: a\n"),
        Arguments.of("cluster: {size: 1, token: t}\n", "-cluster.size", "cluster: {token: t}\n"),
        Arguments.of("cluster: {size: 1, token: t}\n", "-cluster.token", "cluster: {size: 1}\n"),
        Arguments.of("zone: a\netcd: {flags: {a: 1}}\n", "-etcd.flags.a", "zone: a\n"),
        Arguments.of("zone: a\n", "-name", "zone: a\n"),
        Arguments.of("zone: a\n", "-zone", "apiVersion: e2d.crit.sh/v1beta1\n"));
  }

  @ParameterizedTest
  @MethodSource({"values", "collections", "removals"})
  void keepsTheRest(String before, String words, String after) throws E2dException {
    assertEquals(after, edit(before, words));
  }

  @Test
  void everyKeyCanBeSetInTheShippedFileAndRemovedAgain() throws Exception {
    String shipped = Files.readString(Path.of("../../config/e2d.yaml"));
    for (Key<?> key : Keys.all()) {
      if (!EDITOR.values(shipped).has(key)) {
        String set = edit(shipped, key + (key.shape().hasEntries() ? " a.b=c" : " x"));
        assertNotEquals(shipped, set);
        assertEquals(shipped, edit(set, "-" + key));
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{name: &n a, zone: *n} | name b | cannot change safely",
        "apiVersion: v1alpha1 | zone a | convert the file with e2d config convert",
        "zone: [ | zone a | correct that in the file first",
        "zone: a | cluster.sise 3 | did you mean cluster.size?",
        "zone: a | snapshot.s3 x | its keys are snapshot.s3.endpoint",
        "zone: a | zone b name | each key needs one value",
        "zone: a | zone b -zone | is given twice",
        "zone: a | etcd.flags 8GB | write name=value"
      })
  void refusesWithOneLine(String text, String words, String told) {
    String message = assertThrows(E2dException.class, () -> edit(text, words)).getMessage();
    assertTrue(message.contains(told) && message.lines().count() == 1, message);
  }
}
