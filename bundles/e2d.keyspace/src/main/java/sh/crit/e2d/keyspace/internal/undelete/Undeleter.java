package sh.crit.e2d.keyspace.internal.undelete;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.KeyNames;
import sh.crit.e2d.api.service.MassDeletionView;
import sh.crit.e2d.api.service.Order;
import sh.crit.e2d.files.DaemonThreads;
import sh.crit.e2d.keyspace.internal.past.KeyState;
import sh.crit.e2d.keyspace.internal.past.Past;
import sh.crit.e2d.spi.etcd.EtcdKeys;
import sh.crit.e2d.spi.order.PreparedOrder;
import sh.crit.e2d.spi.order.Undeletions;

/** Makes the plans of undeletions, keeps them until they are confirmed, and carries them out. */
final class Undeleter implements Undeletions, AutoCloseable {
  private static final int MOST_PLANS = 3;
  private static final Duration KEPT = Duration.ofMinutes(30);

  /** etcd writes its file ten times a second. */
  private static final Duration COMMIT = Duration.ofMillis(100);

  private static final int MOST_COMMITS = 50;

  private final Past past;
  private final EtcdKeys etcd;
  private final Supplier<List<MassDeletionView>> events;
  private final Path directory;
  private final Semaphore turn = new Semaphore(1);
  private final Map<Undeletion, Plan> plans = new LinkedHashMap<>();
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(1, DaemonThreads.named("e2d-undelete"));

  private record Plan(Survey survey, List<String> effects, long madeNanos) {
    Plan(Survey survey, List<String> effects) {
      this(survey, effects, System.nanoTime());
    }
  }

  Undeleter(Past past, EtcdKeys etcd, Supplier<List<MassDeletionView>> events, Path directory) {
    this.past = past;
    this.etcd = etcd;
    this.events = events;
    this.directory = directory;
  }

  @Override
  public PreparedOrder prepare(
      Order.Undelete typed, boolean confirming, Target target, Consumer<String> progress)
      throws E2dException {
    Undeletion order = Undeletion.of(target.clusterId(), typed);
    Optional<Plan> seen = confirming ? kept(order) : Optional.empty();
    Plan plan =
        seen.isPresent() ? seen.get() : alone(() -> keep(order, plan(order, target, progress)));
    if (plan.survey().growth() > target.room()) {
      throw Undeletion.refused(
          String.format(
              Locale.ROOT,
              "the keys may take %,d KiB, and the database has %,d KiB to spare below its quota; select fewer keys, or raise quota-backend-bytes in etcd.flags",
              plan.survey().growth() / 1024 + 1,
              target.room() / 1024));
    }
    return new PreparedOrder(
        target.clusterId() + " " + plan.survey().basis(),
        plan.effects(),
        () -> alone(() -> run(order, plan, target, progress)));
  }

  private <T> T alone(StateChoice.Work<T> work) throws E2dException {
    if (!turn.tryAcquire()) {
      throw Undeletion.refused("another undelete is at work on this node; try again after it");
    }
    try {
      return work.run();
    } finally {
      turn.release();
    }
  }

  private Plan plan(Undeletion order, Target target, Consumer<String> progress)
      throws E2dException {
    LiveKeys live = new LiveKeys(etcd, target.endpoints());
    String at = order.typed().at();
    if (at.startsWith(ReplacedValues.PREFIX)) {
      KeyState state = new ReplacedState(directory, at, order::selects);
      return StateChoice.closingOnFailure(
          state,
          () -> compare(order, state, List.of("the values are those in " + state.source()), live));
    }
    try (Past.Reading reading = upTo(target.revision(), progress)) {
      StateChoice choice = new StateChoice(reading, order);
      Optional<Long> unfinished = new UnfinishedRun(directory, order).revision();
      KeyState state;
      if (unfinished.isPresent()) {
        state = choice.resumed(unfinished.get());
      } else {
        state = at.isEmpty() ? choice.beforeDeletion(events.get(), live) : choice.at(at);
      }
      return StateChoice.closingOnFailure(
          state, () -> compare(order, state, choice.describe(state), live));
    }
  }

  /** A history without the newest deletion would lead to an older one. */
  private Past.Reading upTo(long revision, Consumer<String> progress) throws E2dException {
    for (int commit = 0; commit < MOST_COMMITS; commit++) {
      Past.Reading reading = past.open(progress);
      if (reading.latest() >= revision) {
        return reading;
      }
      reading.close();
      LiveKeys.pause(COMMIT);
    }
    throw Undeletion.refused("this node's etcd is behind the cluster; try another node");
  }

  private static Plan compare(Undeletion order, KeyState state, List<String> origin, LiveKeys live)
      throws E2dException {
    Survey survey = Survey.of(state, order.typed().overwrite(), live);
    return new Plan(
        survey,
        Stream.of(survey.effects(), origin, survey.dependencies().warnings(live), survey.limits())
            .flatMap(List::stream)
            .toList());
  }

  private List<String> run(Undeletion order, Plan plan, Target target, Consumer<String> progress)
      throws E2dException {
    LiveKeys live = new LiveKeys(etcd, target.endpoints());
    UnfinishedRun unfinished = new UnfinishedRun(directory, order);
    try (KeyState state = take(order, plan);
        ReplacedValues replaced = new ReplacedValues(directory, target.revision())) {
      plan.survey().dependencies().checkContainers(live);
      unfinished.begin(state.revision());
      KeyWriter writer = new KeyWriter(plan.survey(), live, replaced, progress);
      try {
        List<String> lines = new ArrayList<>(writer.run());
        wayBack(order, replaced).ifPresent(lines::add);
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
                + ". Repeat the order for the rest"
                + wayBack(order, replaced).map(line -> "; " + line).orElse(""),
            e);
      }
    }
  }

  private static Optional<String> wayBack(Undeletion order, ReplacedValues replaced) {
    String command = "e2d undelete " + order.selection().arguments() + " --overwrite --at ";
    return replaced
        .file()
        .map(
            file ->
                "the replaced values are in "
                    + file
                    + ", and "
                    + KeyNames.quote(command + file.getFileName())
                    + " on this node puts them back");
  }

  private synchronized Optional<Plan> kept(Undeletion order) {
    return Optional.ofNullable(plans.get(order));
  }

  private synchronized Plan keep(Undeletion order, Plan plan) throws E2dException {
    drop(order);
    if (timer.isShutdown()) {
      plan.survey().state().close();
      throw Undeletion.refused("the node is stopping");
    }
    if (plans.size() == MOST_PLANS) {
      drop(plans.keySet().iterator().next());
    }
    plans.put(order, plan);
    var unused = timer.schedule(() -> expire(order), KEPT.toNanos(), TimeUnit.NANOSECONDS);
    return plan;
  }

  /** Hands the state of a plan over to its run, which closes it. */
  private synchronized KeyState take(Undeletion order, Plan plan) throws E2dException {
    if (!plans.remove(order, plan)) {
      throw Undeletion.refused("the plan has just been replaced or carried out; check it again");
    }
    return plan.survey().state();
  }

  private synchronized void expire(Undeletion order) {
    if (kept(order)
        .filter(plan -> System.nanoTime() - plan.madeNanos() >= KEPT.toNanos())
        .isPresent()) {
      drop(order);
    }
  }

  private void drop(Undeletion order) {
    Optional.ofNullable(plans.remove(order)).ifPresent(plan -> plan.survey().state().close());
  }

  @Override
  public synchronized void close() {
    timer.shutdownNow();
    List.copyOf(plans.keySet()).forEach(this::drop);
  }
}
