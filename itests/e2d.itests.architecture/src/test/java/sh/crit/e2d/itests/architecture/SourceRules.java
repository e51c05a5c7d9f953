package sh.crit.e2d.itests.architecture;

import com.sun.source.tree.BlockTree;
import com.sun.source.tree.CatchTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Rules that need the source code: lengths, names, marks of unfinished work, ignored exceptions.
 */
final class SourceRules {

  static final int LINES_OF_METHOD = 40;

  // Composed, because this file is checked too.
  private static final Pattern UNFINISHED =
      Pattern.compile("\\b(TO" + "DO|FIX" + "ME|XX" + "X)\\b");

  /** Names of keys that a file of the newest version does not have, within a message. */
  private static final Pattern PREVIOUS_KEY =
      Pattern.compile(
          "\"[^\"]*\\b(clientAddr|peerAddr|gossipAddr|webAddr)\\b"
              + "|\"[^\"]* (requiredClusterSize|clusterToken)\\b");

  private static final Pattern REAL_TIME =
      Pattern.compile(
          "(nanoTime|currentTimeMillis)\\(\\) - [a-z]"
              + "|Duration\\.between\\(.*, Instant\\.now\\(\\)"
              + "|assertTimeout\\w*\\("
              + "|pollDelay\\((?!Duration\\.ZERO)");

  private SourceRules() {}

  /** Returns the names that more than one top-level type has, each with its files. */
  static List<String> ambiguousNames(List<Path> sources) {
    Map<String, List<Path>> byName = new TreeMap<>();
    for (Path source : sources) {
      byName.computeIfAbsent(source.getFileName().toString(), n -> new ArrayList<>()).add(source);
    }
    byName.remove("package-info.java");
    return byName.entrySet().stream()
        .filter(name -> name.getValue().size() > 1)
        .map(name -> name.getKey() + ": " + name.getValue())
        .toList();
  }

  /** Returns lines with marks of unfinished work. */
  static List<String> unfinished(List<Path> sources) {
    return matches(sources, UNFINISHED);
  }

  /** Returns messages that name a key as only older configuration files have it. */
  static List<String> previousKeys(List<Path> sources) {
    return matches(sources, PREVIOUS_KEY);
  }

  /** Returns lines that measure how much real time has passed, or that sleep by a delayed poll. */
  static List<String> realTime(List<Path> sources) {
    return matches(sources, REAL_TIME);
  }

  private static List<String> matches(List<Path> sources, Pattern pattern) {
    List<String> found = new ArrayList<>();
    for (Path source : sources) {
      List<String> lines = lines(source);
      for (int i = 0; i < lines.size(); i++) {
        if (pattern.matcher(lines.get(i)).find()) {
          found.add(source + ":" + (i + 1) + ": " + lines.get(i).strip());
        }
      }
    }
    return found;
  }

  /** Returns methods that are too long, and so probably do more than one thing. */
  static List<String> longMethods(List<Path> sources) {
    List<String> found = new ArrayList<>();
    parse(
        sources,
        (unit, positions) -> new Methods(new Place(unit, positions), found).scan(unit, null));
    return found;
  }

  /** Returns catch blocks without a statement. */
  static List<String> swallowedExceptions(List<Path> sources) {
    List<String> found = new ArrayList<>();
    parse(
        sources,
        (unit, positions) -> new Catches(new Place(unit, positions), found).scan(unit, null));
    return found;
  }

  private static void parse(
      List<Path> sources, BiConsumer<CompilationUnitTree, SourcePositions> reader) {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      // The syntax trees of all sources do not fit into a test's heap together.
      for (int from = 0; from < sources.size(); from += 200) {
        int to = Math.min(from + 200, sources.size());
        JavacTask task =
            (JavacTask)
                compiler.getTask(
                    null,
                    files,
                    null,
                    List.of("-proc:none"),
                    null,
                    files.getJavaFileObjectsFromPaths(sources.subList(from, to)));
        SourcePositions positions = Trees.instance(task).getSourcePositions();
        for (CompilationUnitTree unit : task.parse()) {
          reader.accept(unit, positions);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> lines(Path source) {
    try {
      return Files.readAllLines(source);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the line of a part of a source. */
  private record Place(CompilationUnitTree unit, SourcePositions positions) {
    String of(Tree tree) {
      return unit.getSourceFile().getName() + ":" + line(positions.getStartPosition(unit, tree));
    }

    long lines(Tree tree) {
      return line(positions.getEndPosition(unit, tree))
          - line(positions.getStartPosition(unit, tree))
          + 1;
    }

    private long line(long position) {
      LineMap lines = unit.getLineMap();
      return lines.getLineNumber(position);
    }
  }

  private static final class Methods extends TreeScanner<Void, Void> {
    private final Place place;
    private final List<String> found;

    Methods(Place place, List<String> found) {
      this.place = place;
      this.found = found;
    }

    @Override
    public Void visitMethod(MethodTree method, Void nothing) {
      BlockTree body = method.getBody();
      if (body != null && place.lines(body) > LINES_OF_METHOD) {
        found.add(
            place.of(method) + ": " + method.getName() + " has " + place.lines(body) + " lines");
      }
      return super.visitMethod(method, null);
    }
  }

  private static final class Catches extends TreeScanner<Void, Void> {
    private final Place place;
    private final List<String> found;

    Catches(Place place, List<String> found) {
      this.place = place;
      this.found = found;
    }

    @Override
    public Void visitCatch(CatchTree caught, Void nothing) {
      if (caught.getBlock().getStatements().isEmpty()) {
        found.add(place.of(caught) + ": swallows " + caught.getParameter().getType());
      }
      return super.visitCatch(caught, null);
    }
  }
}
