package sh.crit.e2d.snapshot.internal.rescue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.storage.OldVersions;

/** Versions that a test adds one by one, or takes from a directory. */
final class FakeVersions implements OldVersions {
  final Map<String, List<Version>> byName = new TreeMap<>();
  final Map<String, byte[]> contents = new HashMap<>();
  Optional<Retention> retention =
      Optional.of(new Retention(Optional.of(Duration.ofDays(30)), true));
  Erasure erasure = Erasure.REFUSED;
  Predicate<String> unreadable = name -> false;

  /** How an unreadable version fails; null for a download that breaks. */
  ErrorCode failure = ErrorCode.STORAGE_UNUSABLE;

  /** Null stands for a deletion. */
  Version add(String name, Instant time, byte[] content) {
    String id = "v" + contents.size();
    contents.put(id, content);
    Version version =
        new Version(name, id, time, content == null ? 0 : content.length, content == null);
    byName.computeIfAbsent(name, any -> new ArrayList<>()).add(0, version);
    return version;
  }

  /** Adds what the directory holds now. */
  void record(Path folder, Instant time) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        add(folder.relativize(file).toString(), time, Files.readAllBytes(file));
      }
    }
    for (String name : List.copyOf(byName.keySet())) {
      if (Files.notExists(folder.resolve(name))) {
        add(name, time, null);
      }
    }
  }

  @Override
  public void list(String prefix, Consumer<Version> each) {
    byName.values().stream()
        .flatMap(List::stream)
        .filter(v -> v.name().startsWith(prefix))
        .forEach(each);
  }

  @Override
  public InputStream read(Version version, long offset) throws E2dException {
    if (unreadable.test(version.name())) {
      if (failure == null) {
        return new PipedInputStream();
      }
      throw new E2dException(failure, "store", version.name(), version.name() + ": is archived");
    }
    byte[] content = contents.get(version.id());
    return new ByteArrayInputStream(content, (int) offset, content.length);
  }

  @Override
  public Optional<Retention> retention() {
    return retention;
  }

  @Override
  public Erasure erase(String name) {
    return erasure;
  }
}
