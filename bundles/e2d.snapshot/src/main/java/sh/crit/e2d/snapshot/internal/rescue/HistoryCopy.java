package sh.crit.e2d.snapshot.internal.rescue;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.snapshot.RescueView;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Span;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Spans;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.make.BackupReader;
import sh.crit.e2d.snapshot.internal.pipeline.CountedInput;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.pipeline.Restore;
import sh.crit.e2d.snapshot.internal.status.Views;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * One run that copies all full and incremental backups into a {@link RescueTarget}. The backups'
 * descriptions (their metadata objects) are written last, starting with the backup that a restore
 * would prefer. An interrupted copy therefore never causes an older state to be restored.
 */
final class HistoryCopy {
  private static final int OBJECTS_PER_LINE = 500;

  private final PastStore from;
  private final BackupObjectNames names;
  private final RescueTarget target;
  private final Catalog there;
  private final BackupReader reader;
  private final Chains chains;
  private final Points points;
  private final InstantSource clock;
  private final Consumer<String> progress;
  private final Set<String> problems = new LinkedHashSet<>();
  private final Set<String> skipped = new HashSet<>();
  private int objects;
  private long bytes;

  HistoryCopy(
      PastStore from,
      RescueTarget target,
      BackupReader reader,
      ChunkStore chunks,
      InstantSource clock,
      Consumer<String> progress) {
    this.from = from;
    this.names = new BackupObjectNames(from.newest());
    this.target = target;
    this.there = target.catalog();
    this.reader = reader;
    this.chains = new Chains(chunks);
    this.points = new Points(chains, chunks);
    this.clock = clock;
    this.progress = progress;
  }

  RescueView run(Listing listing, Instant asOf, String url, List<String> doubts)
      throws E2dException {
    problems.addAll(doubts);
    problems.addAll(listing.broken());
    List<Entry> backups =
        Stream.concat(listing.bestFirst().stream(), listing.entries().stream()).distinct().toList();
    target.begin(from.list(""));
    for (StoredObject object : wanted(listing)) {
      if (objects % OBJECTS_PER_LINE == 0 || names.idOfObject(object.name()).isPresent()) {
        progress.accept(
            (target.has(object) ? "already copied: " : "copying ") + from.url(object.name()));
      }
      copy(object);
    }
    List<Entry> verified = new ArrayList<>();
    for (Entry backup : backups) {
      Entry copy = backup.at(target.renamed(backup.object()));
      verified.add(skipped.contains(backup.object()) ? copy : verify(copy));
    }
    for (Entry backup : verified) {
      describe(backup);
    }
    if (!skipped.isEmpty()) {
      problems.add(
          "the copy lacks %s that could not be read, and reports their placeholders as damaged; make them readable, and repeat the command with --at %s"
              .formatted(HumanText.count(skipped.size(), "object"), HumanText.time(asOf)));
    }
    RescueView view = view(url, asOf);
    if (skipped.isEmpty() && from.find(names.rescueMarker()).isEmpty()) {
      target.markComplete();
    }
    progress.accept(
        "the copy ends with " + view.state() + ", so the cluster's last writes may be missing");
    return view;
  }

  /** Returns the objects that are copied before the descriptions of the backups. */
  private List<StoredObject> wanted(Listing listing) {
    Set<String> descriptions =
        listing.entries().stream()
            .map(entry -> names.sidecar(entry.id()))
            .collect(Collectors.toSet());
    return from.list("").stream()
        .filter(o -> !descriptions.contains(o.name()) && !listing.orphans().contains(o))
        .filter(o -> !names.isTransient(o.name()) && !o.name().equals(names.rescueMarker()))
        .toList();
  }

  /**
   * Writes a backup's description to the target. The description is regenerated, because it
   * contains the name of the backup's object. One that cannot be parsed is copied unchanged.
   */
  private void describe(Entry backup) throws E2dException {
    if (backup.isDescribed()) {
      target.writeSidecar(backup);
      objects++;
    } else {
      copy(from.find(names.sidecar(backup.id())).orElseThrow());
    }
  }

  private void copy(StoredObject object) throws E2dException {
    Optional<E2dException> unreadable = target.has(object) ? Optional.empty() : transfer(object);
    if (unreadable.isPresent()) {
      problems.add(unreadable.get().getMessage());
      skipped.add(object.name());
      target.writePlaceholder(object);
    } else {
      objects++;
      bytes += object.size();
    }
  }

  /** Copies an object. Returns the error if just this object is unreadable; throws any other. */
  private Optional<E2dException> transfer(StoredObject object) throws E2dException {
    String url = from.url(object.name());
    InputStream content;
    try {
      content = from.read(object.name(), 0);
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.STORAGE_UNUSABLE);
      return Optional.of(e);
    }
    try (InputStream in = new CountedInput(content, url)) {
      target.write(object, in);
      return Optional.empty();
    } catch (IOException e) {
      E2dException failure = Failures.of(Rescuer.OPERATION, url, e);
      if (!failure.subject().equals(url)) {
        throw failure;
      }
      return Optional.of(from.unreadable(object.name(), failure));
    }
  }

  /** Verifies the copy of a backup, and the incremental backups after it, by reading them. */
  private Entry verify(Entry backup) throws E2dException {
    progress.accept("verifying backup " + backup.id() + " and the changes after it");
    try {
      Failures.rereadIfDamaged(() -> reader.verify(there.store(), backup, progress));
    } catch (E2dException e) {
      noteUnusable(backup, e);
      return Failures.isDamage(e) ? verifyChanges(backup.failed(e.getMessage())) : backup;
    }
    return verifyChanges(backup.problem().isEmpty() ? backup.verifiedAt(clock.instant()) : backup);
  }

  /**
   * Verifies the incremental backups after a backup, and records any damage in the returned entry.
   * A node's status would not show the damage otherwise, because it relies only on object names.
   */
  private Entry verifyChanges(Entry backup) throws E2dException {
    try {
      chains.follow(there, backup).broken().ifPresent(why -> problems.add(why.getMessage()));
    } catch (E2dException e) {
      noteUnusable(backup, e);
    }
    return backup.withDamageAfter(chains.beforeDamage(backup).or(backup::damagedAfter));
  }

  /**
   * Records that a backup could not be verified, and rethrows only errors that are not specific to
   * that backup. For example, an older backup may need the key of a previous CA, which must not
   * stop the other backups from being copied.
   */
  private void noteUnusable(Entry backup, E2dException e) throws E2dException {
    if (!Failures.isDamage(e) && !Failures.isAboutKey(e) && e.code() != ErrorCode.FAILED) {
      throw e;
    }
    problems.add(
        "backup " + backup.id() + " is not verified: " + Restore.askingForKeyFlag(e).getMessage());
  }

  private RescueView view(String url, Instant asOf) throws E2dException {
    Listing all = there.confirmedListing();
    // Filter out the placeholders that stand in for unreadable objects. A placeholder is listed as
    // a backup if the backup's description is missing too.
    Listing listing =
        all.with(
            all.entries().stream()
                .filter(e -> e.stored().bytes() > RescueTarget.PLACEHOLDER_BYTES)
                .toList());
    if (listing.best().isEmpty()) {
      throw Rescuer.refused(
          from,
          "no backup could be copied: " + String.join("; ", problems.stream().limit(2).toList()));
    }
    Entry newest = there.find(listing, "");
    there.publish(listing, newest);
    Optional<Span> span =
        new Spans(chains)
            .latest(there, listing, clock.instant())
            .filter(found -> found.lastRevision() > found.firstRevision());
    return new RescueView(
        url,
        HumanText.time(asOf),
        objects,
        bytes,
        points.lastState(there, listing, newest),
        Views.of(there.store(), newest).clusterId(),
        span.map(Span::firstSecond).orElse(""),
        span.map(Span::lastSecond).orElse(""),
        listing.entries().stream().map(e -> Views.listed(there.store(), listing, e)).toList(),
        List.copyOf(problems));
  }
}
