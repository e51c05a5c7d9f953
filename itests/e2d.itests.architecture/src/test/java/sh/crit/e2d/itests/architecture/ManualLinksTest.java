package sh.crit.e2d.itests.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the links between pages, and the pages that messages, man pages and the chart name. */
class ManualLinksTest {
  private static final Set<String> GENERATED = Set.of(".git", "target", "node_modules");
  private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern LINK = Pattern.compile("]\\((?!\\w+:)([^)\\s]+)\\)");
  private static final Pattern MENTION =
      Pattern.compile(
          "(?:(?<![\\w/])docs|/usr/share/doc/e2d)/(?!README)([\\w/-]+\\.md(?:#[\\w-]+)?)");

  @Test
  void everyLinkAndEveryMentionLeadsToAPageAndItsHeading() throws IOException {
    assertEquals(List.of(), broken(CodeBase.REPOSITORY.root()));
  }

  @Test
  void theIndexListsEveryPageByItsTitle() throws IOException {
    Path docs = CodeBase.REPOSITORY.root().resolve("docs");
    String index = text(docs.resolve("README.md"));
    assertEquals(
        List.of(),
        files(docs).stream()
            .filter(page -> docs.relativize(page).toString().matches("[^/]+/[^/]+\\.md"))
            .map(page ->
                "[%s](%s)"
                    .formatted(text(page).split("\n", 2)[0].substring(2), docs.relativize(page)))
            .filter(link -> !index.contains(link))
            .toList());
  }

  @Test
  void missingPagesAndHeadingsAreFound(@TempDir Path root) throws IOException {
    Files.writeString(
        Files.createDirectory(root.resolve("docs")).resolve("a.md"),
        "## 1. The `first` step\n[good](#1-the-first-step) [bad](#second)\n");
    Files.writeString(root.resolve("script"), "see docs" + "/a.md and docs" + "/b.md");
    assertEquals(List.of("docs" + "/a.md: #second", "script: b.md"), broken(root));
  }

  private static List<String> broken(Path root) throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path file : files(root)) {
      String text = text(file);
      Stream<String> links =
          file.toString().endsWith(".md")
              ? found(LINK, CODE.matcher(text).replaceAll(""))
                  .filter(link -> !exists(file, file.getParent(), link))
              : Stream.empty();
      Stream<String> mentions =
          found(MENTION, text).filter(page -> !exists(file, root.resolve("docs"), page));
      Stream.concat(links, mentions)
          .forEach(link -> broken.add(root.relativize(file) + ": " + link));
    }
    return broken;
  }

  private static Stream<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1));
  }

  private static boolean exists(Path from, Path base, String link) {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? from : base.resolve(parts[0]);
    return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
  }

  private static List<String> anchors(Path page) {
    return CODE.matcher(text(page))
        .replaceAll("")
        .lines()
        .filter(line -> line.matches("#+ .*"))
        .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }

  /** Binary files are read too, so malformed input must not fail. */
  private static String text(Path file) {
    try {
      return new String(Files.readAllBytes(file), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<Path> files(Path root) throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return GENERATED.contains(directory.getFileName().toString())
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return files.stream().sorted().toList();
  }
}
