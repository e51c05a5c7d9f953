package sh.crit.e2d.snapshot.internal.controlplane;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;
import sh.crit.e2d.internal.snapshot.ControlPlanes.Inspection;
import sh.crit.e2d.internal.snapshot.ControlPlanes.Verification;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * The chosen version of the saved Kubernetes control plane files: the first candidate that matches
 * etcd's data, or else the best one by {@link #isCloserThan}.
 *
 * @param rejected why other versions were not chosen, one line each
 */
record FileChoice(
    FileVersion version, ControlPlaneFiles files, Verification result, List<String> rejected) {
  private static final int SHOWN = 5;

  /**
   * Chooses a version by testing the candidates in the given order.
   *
   * @throws E2dException NOT_FOUND if no version can be read
   */
  static FileChoice of(
      SealedFiles sealed, Catalog catalog, List<FileVersion> versions, Inspection data)
      throws E2dException {
    List<String> rejected = new ArrayList<>();
    Optional<FileChoice> closest = Optional.empty();
    for (FileVersion version : versions) {
      try {
        ControlPlaneFiles files = sealed.read(catalog, version).files();
        Verification result = guarded(() -> data.verify(files));
        FileChoice choice =
            new FileChoice(version, files, result, rejected.stream().limit(SHOWN).toList());
        if (result.failures().isEmpty()) {
          return choice;
        }
        rejected.add(choice.verdict());
        if (closest.map(choice::isCloserThan).orElse(true)) {
          closest = Optional.of(choice);
        }
      } catch (E2dException e) {
        SealedFiles.rethrowIfTemporary(e);
        rejected.add(e.getMessage());
      }
    }
    String problem =
        versions.isEmpty()
            ? "the store has no control plane files of this cluster; companions save them only with companion.saveFiles"
            : "no version of the control plane files can be read: " + summary(rejected);
    return closest.orElseThrow(
        () -> new E2dException(ErrorCode.NOT_FOUND, SealedFiles.OPERATION, catalog.url(), problem));
  }

  /**
   * Whether this version is a better fallback than the other. The number of files counts as well as
   * the failures, because a version from a machine that was being wiped may have few failures, but
   * is of little use.
   */
  private boolean isCloserThan(FileChoice other) {
    int count = files.files().size();
    int otherCount = other.files.files().size();
    boolean fewerFailures = result.failures().size() < other.result.failures().size();
    return count > 2 * otherCount || (count >= otherCount && fewerFailures);
  }

  /**
   * Runs code that parses untrusted files. A parser's message may quote a secret key, so the
   * message is not reported.
   */
  @SuppressWarnings("UnusedException")
  static <T> T guarded(Failures.Attempt<T> work) throws E2dException {
    try {
      return work.run();
    } catch (RuntimeException e) {
      throw new E2dException(
          ErrorCode.FAILED,
          SealedFiles.OPERATION,
          "",
          "the control plane files cannot be processed: " + e.getClass().getSimpleName());
    }
  }

  String verdict() {
    String subject =
        "the control plane files that %s saved at %s"
            .formatted(files.node(), HumanText.time(version.time()));
    return result.failures().isEmpty()
        ? subject + " match the data"
        : subject
            + (files.problems().containsAll(result.failures())
                ? " are incomplete: "
                : " do not match the data: ")
            + summary(result.failures());
  }

  List<String> problems() {
    return result.failures().isEmpty() ? List.of() : List.of(verdict());
  }

  List<String> notes() {
    List<String> notes = new ArrayList<>();
    if (result.failures().isEmpty()) {
      notes.add(verdict());
    }
    result.notes().forEach(note -> notes.add(FileArchive.printable(note)));
    rejected.forEach(why -> notes.add("skipped: " + why));
    return notes;
  }

  static String summary(List<String> lines) {
    String first =
        lines.stream().limit(SHOWN).map(FileArchive::printable).collect(Collectors.joining("; "));
    return lines.size() > SHOWN ? first + "; and " + (lines.size() - SHOWN) + " more" : first;
  }
}
