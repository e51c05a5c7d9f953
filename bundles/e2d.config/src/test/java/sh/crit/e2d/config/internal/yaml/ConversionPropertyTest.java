package sh.crit.e2d.config.internal.yaml;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.schema.ValueShape;

/** A converted document has the same values as the original. */
@Tag("long")
class ConversionPropertyTest {
  private static final int DOCUMENTS = 2_000;

  /**
   * Values that YAML would interpret differently, that break lines, or that have a special meaning.
   */
  private static final List<String> TEXTS =
      List.of(
          "a",
          "",
          "7",
          "0x1f",
          "1e5",
          "true",
          "No",
          "~",
          "null",
          "2026-01-02",
          "a: b",
          "a #b",
          "#",
          "'",
          "\"",
          "\\n",
          "a\nb",
          "[a]",
          "{a: b}",
          "*a",
          "&a",
          "!!str a",
          "- a",
          "? a",
          "%a",
          "@a",
          "`a",
          "<<",
          "=",
          "...",
          "---",
          "a,b",
          "Grüße",
          "\u2028",
          "\u0007",
          "\ud83d\ude00",
          ":",
          "caKey",
          "[::1]:7980",
          "/etc/e2d/caKey.pem",
          "x".repeat(300));

  private static final List<String> LITERALS =
      List.of("5m", "0", "true", "gzip", "1h30m", "0.0.0.0:2379", ":2380", "1.5", "010", "1_000");

  private final Random random = new Random(20_261_218);

  @Test
  void conversionKeepsTheMeaningOfEveryDocument() throws Exception {
    for (int i = 0; i < DOCUMENTS; i++) {
      String document = document();
      Map<Key<?>, Object> before = given(document);
      String converted =
          ConfigurationLoader.convert(new ConfigurationSource.StandardInput(document)).document();

      assertEquals(before, given(converted), document + "\nbecame\n" + converted);
      assertEquals(
          converted,
          ConfigurationLoader.convert(new ConfigurationSource.StandardInput(converted)).document());
    }
  }

  /** The values in the internal model, without their origins. */
  private static Map<Key<?>, Object> given(String document) {
    Problems problems = new Problems();
    Draft draft = new Draft();
    new YamlReader("a file", problems)
        .read(document)
        .ifPresent(root -> DocumentReader.read("a file", root, draft, problems));
    assertEquals(List.of(), problems.errors(), document);
    Map<Key<?>, Object> given = new HashMap<>();
    for (Key<?> key : Keys.all()) {
      draft.value(key).ifPresent(value -> given.put(key, plain(value)));
    }
    return given;
  }

  private static Object plain(GivenValue value) {
    if (value instanceof GivenValue.Items items) {
      return items.items().stream().map(GivenValue.Scalar::text).toList();
    } else if (value instanceof GivenValue.Pairs pairs) {
      return pairs.pairs().stream().map(pair -> List.of(pair.name(), pair.value().text())).toList();
    }
    return ((GivenValue.Scalar) value).text();
  }

  /** Some of the keys in random order, each section as a mapping in one line. */
  private String document() {
    Map<String, List<String>> sections = new TreeMap<>();
    for (Key<?> key : Keys.all()) {
      if (key.alphaName().isPresent() && random.nextInt(3) == 0) {
        String name = key.alphaName().orElseThrow();
        int dot = name.lastIndexOf('.');
        sections
            .computeIfAbsent(dot < 0 ? "" : name.substring(0, dot), section -> new ArrayList<>())
            .add(name.substring(dot + 1) + ": " + value(key.shape()));
      }
    }
    StringBuilder text = new StringBuilder(random.nextBoolean() ? "kind: Configuration\n" : "");
    String s3 = sections.containsKey("snapshot.s3") ? flow(sections.remove("snapshot.s3")) : "";
    if (!s3.isEmpty()) {
      sections.computeIfAbsent("snapshot", section -> new ArrayList<>()).add("s3: " + s3);
    }
    sections.forEach((name, lines) ->
        text.append(name.isEmpty() ? String.join("\n", lines) : name + ": " + flow(lines))
            .append('\n'));
    return text.toString();
  }

  private static String flow(List<String> lines) {
    return "{" + String.join(", ", lines) + "}";
  }

  private String value(ValueShape shape) {
    return switch (shape) {
      case TEXT -> quoted(any(TEXTS));
      case LITERAL, SECRET -> random.nextBoolean() ? quoted(any(TEXTS)) : quoted(any(LITERALS));
      case NUMBER -> any(List.of("3", "5", "77", "1e3", "-1"));
      case FLAG -> any(List.of("true", "no", "On"));
      case LIST -> "[" + quoted(any(TEXTS)) + ", " + quoted(any(TEXTS)) + "]";
      case PAIRS, OPTIONS, SETTINGS ->
          "{" + quoted(any(TEXTS)) + ": " + quoted(any(TEXTS)) + ", zz: " + quoted("9") + "}";
    };
  }

  private String any(List<String> texts) {
    return texts.get(random.nextInt(texts.size()));
  }

  /** Every character can be written in double quotes. */
  private static String quoted(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    text.codePoints()
        .forEach(c ->
            quoted.append(
                c < 0x20 || c > 0x7e || c == '"' || c == '\\'
                    ? String.format("\\U%08x", c)
                    : Character.toString(c)));
    return quoted.append('"').toString();
  }
}
