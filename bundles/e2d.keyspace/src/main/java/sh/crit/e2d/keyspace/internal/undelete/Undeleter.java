package sh.crit.e2d.keyspace.internal.undelete;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.etcd.client.EtcdKeys;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.keyspace.MassDeletionView;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.operation.Undeletions;
import sh.crit.e2d.keyspace.internal.past.KeyState;
import sh.crit.e2d.keyspace.internal.past.Past;
import sh.crit.e2d.keyspace.internal.past.PastFiles;

/**
 * Makes undelete plans, keeps them until they are confirmed, and carries them out.
 *
 * <p>Plans take the owner references and finalizers of Kubernetes operators into account, but not
 * how an operator reacts to a previous spec. A key that an application uses as a queue entry is
 * restored unchanged. An undelete with --overwrite on a terminating namespace does not stop a pass
 * of the namespace controller that has already begun, and controllers may replace some of the
 * objects before the undelete is run again.
 */
final class Undeleter implements Undeletions, AutoCloseable {
  private static final int MAX_PLANS = 3;
  private static final Duration KEPT = Duration.ofMinutes(30);

  /** The interval at which etcd commits to its database file. */
  private static final Duration COMMIT = Duration.ofMillis(100);

  private static final int MAX_COMMITS = 50;

  private final Past past;
  private final Supplier<Optional<PastFiles>> files;
  private final EtcdKeys etcd;
  private final Supplier<List<MassDeletionView>> events;
  private final Path directory;
  private final Semaphore turn = new Semaphore(1);
  private final Map<Request, KeptPlan> plans = new LinkedHashMap<>();
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(1, DaemonThreads.named("e2d-undelete"));

  /** The key under which a plan is cached. */
  private record Request(long clusterId, Operation.Undelete typed) {}

  Undeleter(
      Past past,
      Supplier<Optional<PastFiles>> files,
      EtcdKeys etcd,
      Supplier<List<MassDeletionView>> events,
      Path directory) {
    this.past = past;
    this.files = files;
    this.etcd = etcd;
    this.events = events;
    this.directory = directory;
  }

  @Override
  public PreparedOperation prepare(
      Operation.Undelete typed, boolean confirming, Target target, Consumer<String> progress)
      throws E2dException {
    Request request = new Request(target.clusterId(), typed);
    return exclusively(() -> {
      LiveKeys live = new LiveKeys(etcd, target.endpoints());
      Optional<KeptPlan> seen = confirming ? kept(request) : Optional.empty();
      KeptPlan plan =
          seen.isPresent() ? seen.get() : keep(request, plan(request, live, target, progress));
      return review(plan, live, target, progress);
    });
  }

  private KeptPlan plan(Request request, LiveKeys live, Target target, Consumer<String> progress)
      throws E2dException {
    try (Past.Reading reading = upTo(target.revision(), progress)) {
      Undeletion operation = Undeletion.of(request.clusterId(), request.typed(), reading);
      if (operation.typed().file().isEmpty()) {
        return KeptPlan.of(operation, reading, live, directory, events.get());
      }
      try (Past.Reading file = open(operation.typed(), progress)) {
        return KeptPlan.ofFile(operation, file, reading, live);
      }
    }
  }

  private Past.Reading open(Operation.Undelete typed, Consumer<String> progress)
      throws E2dException {
    PastFiles.requireRevision(typed.at());
    return files
        .get()
        .orElseThrow(
            () -> Undeletion.refused("the bundle e2d.snapshot is not running; try again shortly"))
        .open(Path.of(typed.file()), progress);
  }

  /** Reviews a plan against the current state of the cluster, however old the plan is. */
  private PreparedOperation review(
      KeptPlan plan, LiveKeys live, Target target, Consumer<String> progress) throws E2dException {
    Survey survey = plan.survey();
    requireSpace(plan, target);
    List<String> lacking = new Containers(survey).check(live);
    Review review;
    try (Past.Reading now = upTo(target.revision(), progress)) {
      review = Review.of(plan.order(), survey, now);
    }
    survey.leaveOut(review.leftOut());
    List<String> last = List.of("e2d itself does not change or delete any other key");
    if (review.lines().isEmpty()) {
      last = List.of("no other key is changed or deleted");
    }
    return PreparedOperation.of(
        target.clusterId() + " " + survey.basis() + " " + review.basis(),
        Stream.of(survey.effects(), plan.origin(), lacking, review.lines(), survey.limits(), last)
            .flatMap(List::stream)
            .toList(),
        () -> exclusively(() -> run(plan, review, target, progress)));
  }

  private static void requireSpace(KeptPlan plan, Target target) throws E2dException {
    if (plan.survey().growth() > target.space()) {
      throw Undeletion.refused(
          "the keys may need %s, and the database has %s free below its quota; select fewer keys, or raise quota-backend-bytes in etcd.flags"
              .formatted(HumanText.size(plan.survey().growth()), HumanText.size(target.space())));
    }
  }

  private <T> T exclusively(StateChoice.Work<T> work) throws E2dException {
    if (!turn.tryAcquire()) {
      throw Undeletion.refused(
          "another undelete is running on this node; try again when it has finished");
    }
    try {
      return work.run();
    } finally {
      turn.release();
    }
  }

  /**
   * Waits until the history includes this revision, and opens it. Without the newest deletion in
   * the history, the plan would undo an older one.
   */
  private Past.Reading upTo(long revision, Consumer<String> progress) throws E2dException {
    List<String> notes = List.of();
    for (int commit = 0; commit < MAX_COMMITS; commit++) {
      Past.Reading reading = past.open(progress);
      if (reading.latest() >= revision) {
        return reading;
      }
      notes = reading.notes();
      reading.close();
      LiveKeys.pause(COMMIT);
    }
    throw Undeletion.refused(
        "this node is behind the cluster"
            + notes.stream().map(note -> "; " + note).collect(Collectors.joining())
            + ". Try another node. On a companion, run e2d snapshot once, and try again in a few minutes, when it has unpacked that backup");
  }

  private List<String> run(KeptPlan plan, Review review, Target target, Consumer<String> progress)
      throws E2dException {
    Undeletion operation = plan.order();
    LiveKeys live = new LiveKeys(etcd, target.endpoints());
    UnfinishedRun unfinished = new UnfinishedRun(directory, operation);
    try (KeyState state = take(new Request(operation.clusterId(), operation.typed()), plan);
        ReplacedValues replaced = new ReplacedValues(directory, target.revision())) {
      plan.survey().leaveOut(review.leftOut());
      unfinished.begin(state.revision());
      KeyWriter writer = new KeyWriter(plan.survey(), review.guard(), live, replaced, progress);
      try {
        List<String> lines = new ArrayList<>(writer.run());
        wayBack(operation, replaced).ifPresent(lines::add);
        unfinished.end();
        return lines;
      } catch (E2dException e) {
        throw new E2dException(
            e.code(),
            Undeletion.OPERATION,
            "",
            e.getMessage()
                + "; "
                + writer.share()
                + " as of revision "
                + state.revision()
                + ". Repeat the command for the rest"
                + wayBack(operation, replaced).map(line -> "; " + line).orElse(""),
            e);
      }
    }
  }

  private static Optional<String> wayBack(Undeletion operation, ReplacedValues replaced) {
    String command = "e2d undelete " + operation.selection().arguments() + " --overwrite --at ";
    return replaced
        .file()
        .map(file ->
            "the replaced values are in "
                + file
                + ", and "
                + KeyNames.quote(command + file.getFileName())
                + " on this node restores them");
  }

  private synchronized Optional<KeptPlan> kept(Request request) {
    return Optional.ofNullable(plans.get(request));
  }

  private synchronized KeptPlan keep(Request request, KeptPlan plan) throws E2dException {
    drop(request);
    if (timer.isShutdown()) {
      plan.survey().state().close();
      throw Undeletion.refused("the node is stopping");
    }
    if (plans.size() == MAX_PLANS) {
      drop(plans.keySet().iterator().next());
    }
    plans.put(request, plan);
    var _ = timer.schedule(() -> expire(request), KEPT.toNanos(), TimeUnit.NANOSECONDS);
    return plan;
  }

  /** Removes a plan from the cache and returns its state, which the caller must close. */
  private synchronized KeyState take(Request request, KeptPlan plan) throws E2dException {
    if (!plans.remove(request, plan)) {
      throw Undeletion.refused("the plan has just been replaced or executed; check it again");
    }
    return plan.survey().state();
  }

  private synchronized void expire(Request request) {
    if (kept(request)
        .filter(plan -> System.nanoTime() - plan.madeNanos() >= KEPT.toNanos())
        .isPresent()) {
      drop(request);
    }
  }

  private void drop(Request request) {
    Optional.ofNullable(plans.remove(request)).ifPresent(plan -> plan.survey().state().close());
  }

  @Override
  public synchronized void close() {
    timer.shutdownNow();
    List.copyOf(plans.keySet()).forEach(this::drop);
  }
}
