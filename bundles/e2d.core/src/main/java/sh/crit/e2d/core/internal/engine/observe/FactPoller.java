package sh.crit.e2d.core.internal.engine.observe;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.core.internal.engine.EngineErrors;
import sh.crit.e2d.core.internal.engine.Scheduler;

/**
 * Keeps one fact (an observed value with its source and time) up to date. Requests run in the
 * background, one at a time, after an interval or on demand. Outdated answers are dropped. The
 * methods must be called on the engine's decision thread.
 *
 * @param <T> the type of the fact's value
 */
public final class FactPoller<T> {
  private final Scheduler scheduler;
  private final String source;
  private final Runnable onNews;
  private Fact<T> fact;
  private boolean lasting;
  private boolean asking;
  private boolean postponed;
  private boolean again = true;
  private long generation;
  private long askedNanos;

  /**
   * @param onNews called on the decision thread after an answer that differs from the last, or was
   *     requested by {@link #refresh}
   */
  public FactPoller(Scheduler scheduler, String source, Runnable onNews) {
    this.scheduler = scheduler;
    this.source = source;
    this.onNews = onNews;
    this.fact = Fact.Unknown.failed("not checked yet", source, scheduler.nanos());
  }

  /**
   * Declares that a request may take long, because its duration grows with the size of the data.
   */
  public FactPoller<T> lasting() {
    lasting = true;
    return this;
  }

  public Fact<T> fact() {
    return fact;
  }

  /**
   * Starts a request if the interval has passed or a refresh was requested.
   *
   * @param interval the minimum time since the last request; it may differ from call to call
   */
  public void poll(Duration interval, Callable<T> question) {
    long now = scheduler.nanos();
    if (!isDue(interval)) {
      return;
    }
    boolean awaited = again || postponed;
    long asked = generation;
    Consumer<Scheduler.Result<T>> then = result -> answer(asked, now, result, awaited);
    if (lasting) {
      scheduler.call(source, question, then);
    } else {
      scheduler.callBrief(source, question, then);
    }
    asking = true;
    again = false;
    askedNanos = now;
  }

  /**
   * Polls at the longer interval {@code stretched}, to stay within a rate limit. The interval
   * {@code usual} only determines when the value counts as stale.
   */
  public void poll(Duration usual, Duration stretched, Callable<T> question) {
    if (!asking && !isDue(stretched)) {
      postponed = isDue(usual);
    }
    poll(stretched, question);
  }

  /** Whether a request is overdue by the usual interval, and was postponed for the rate limit. */
  public boolean isStale() {
    return postponed && fact.value().isPresent();
  }

  public boolean isAsking() {
    return asking;
  }

  public boolean isDue(Duration interval) {
    return !asking && (again || scheduler.nanos() - askedNanos >= interval.toNanos());
  }

  /** Handles an answer. The fact gets the time of the request, so its age is never understated. */
  private void answer(long asked, long since, Scheduler.Result<T> result, boolean awaited) {
    asking = false;
    postponed = false;
    Fact<T> before = fact;
    if (asked == generation) {
      fact =
          result.ok()
              ? new Fact.Known<>(result.value(), source, since)
              : Fact.Unknown.failed(EngineErrors.line(result.failure()), source, since);
    }
    if (awaited || again || !fact.saysTheSame(before)) {
      onNews.run();
    }
  }

  /** Makes the next poll start a request, regardless of the interval. */
  public void refresh() {
    again = true;
  }

  /** Replaces the fact, discards the answer to any pending request, and requests a refresh. */
  public void reset(Fact<T> now) {
    generation++;
    fact = now;
    again = true;
  }
}
