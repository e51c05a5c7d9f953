package sh.crit.e2d.core.internal.engine.observe;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.core.internal.engine.EngineErrors;
import sh.crit.e2d.core.internal.engine.Scheduler;

/**
 * Keeps one fact up to date. It polls outside the decision thread, one request at a time, after an
 * interval or on demand, and drops outdated answers. Used on the decision thread only.
 *
 * @param <T> the type of the fact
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
   * Starts a request if the interval has passed.
   *
   * @param interval the minimum time since the last request; a shorter one takes effect at once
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

  /** Polls at the longer interval {@code stretched}, to stay within a rate limit. */
  public void poll(Duration usual, Duration stretched, Callable<T> question) {
    if (!asking && !isDue(stretched)) {
      postponed = isDue(usual);
    }
    poll(stretched, question);
  }

  /** Whether the value would have been replaced by now at the usual interval. */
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

  /** Makes the next poll ask again. */
  public void refresh() {
    again = true;
  }

  /** Forgets the fact and drops the pending answer, because something has changed. */
  public void reset(Fact<T> now) {
    generation++;
    fact = now;
    again = true;
  }
}
