package sh.crit.e2d.web.internal;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.keyspace.KeyUsage;
import sh.crit.e2d.internal.keyspace.UsageView;
import sh.crit.e2d.internal.keyspace.UsageView.Share;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.web.internal.history.TimelineEvent;
import sh.crit.e2d.web.internal.monitor.Sources;

/**
 * Serves the status page's breakdown of database usage by key prefix. Thread-safe.
 *
 * <p>The page requests a prefix by a random ID from an earlier response. So a visitor can neither
 * have arbitrary prefixes counted, nor probe for hidden key names. {@link KeyUsage#recent} limits
 * how often keys are counted.
 */
final class UsageAnswers {
  private static final int MAX_IDS = 2048;
  private static final int MAX_PREFIX_LENGTH = 500;

  private final Sources sources;

  /**
   * Limits how many requests wait for keys to be counted, so that they cannot use up the threads
   * that serve health and metrics.
   */
  private final Semaphore askers = new Semaphore(2);

  /** Maps each prefix to its ID, the least recently used prefix first. */
  private final Map<String, String> ids = new LinkedHashMap<>(16, 0.75f, true);

  private final Map<String, String> prefixes = new HashMap<>();

  /**
   * A {@link Share} (a group of keys) as it is sent to the page.
   *
   * @param id the ID for requesting this part's breakdown; empty if it cannot be broken down
   * @param prefix the common key prefix. It is empty if key names are hidden, as are the resource
   *     and the namespace
   * @param growth the growth in bytes per second
   * @param writes the writes per second
   */
  record Part(
      String id,
      String prefix,
      String resource,
      String namespace,
      long keys,
      long live,
      long old,
      double growth,
      double writes) {}

  /** The breakdown of one prefix, as it is sent to the page; see {@link UsageView}. */
  record Level(
      boolean named,
      String time,
      long watchedSeconds,
      Part total,
      List<Part> parts,
      Part rest,
      List<Part> busiest,
      List<Part> namespaces) {}

  UsageAnswers(Sources sources) {
    this.sources = sources;
  }

  /**
   * Returns the breakdown of a prefix, or a notice that explains why it is not available.
   *
   * @param id the prefix's ID from an earlier response; empty for all keys
   */
  WebResponse of(String id, NameFilter names) {
    Optional<String> prefix = prefixOf(id);
    Optional<KeyUsage> usage = sources.usage();
    if (prefix.isEmpty()) {
      return WebResponse.text(404, "no part of the database has this ID");
    }
    if (usage.isEmpty()) {
      return notice("The bundle e2d.keyspace, which counts the keys, is not active.");
    }
    if (isUnhealthy()) {
      return notice(
          "This member is unhealthy, so the page does not count its keys. Use the page of another node, or e2d usage.");
    }
    if (!askers.tryAcquire()) {
      return notice("Counting the keys…");
    }
    try {
      return WebResponse.json(true, level(usage.get().recent(prefix.get()), names));
    } catch (E2dException e) {
      return notice(
          e.code() == ErrorCode.REFUSED_FOR_NOW
              ? "Waiting to count the keys. The node pauses between counts to limit the load on etcd."
              : "The keys cannot be counted: "
                  + (names.shown() ? e.getMessage() : "e2d usage shows why")
                  + ".");
    } finally {
      askers.release();
    }
  }

  private boolean isUnhealthy() {
    return sources
        .nodeService()
        .map(NodeService::localStatus)
        .flatMap(NodeStatusView::ownHealthProblem)
        .filter(own -> own.cause().impairs())
        .isPresent();
  }

  private static WebResponse notice(String sentence) {
    return WebResponse.json(true, Map.of("notice", sentence));
  }

  private Level level(UsageView view, NameFilter names) {
    return new Level(
        names.shown(),
        view.time(),
        view.watchedSeconds(),
        part(view.total(), names),
        parts(view.parts(), names),
        part(view.rest(), names),
        parts(view.busiestParts(), names),
        names.shown() ? parts(view.namespaces(), names) : List.of());
  }

  private List<Part> parts(List<Share> shares, NameFilter names) {
    return shares.stream().map(share -> part(share, names)).toList();
  }

  private Part part(Share share, NameFilter names) {
    String prefix = share.prefix();
    return new Part(
        UsageView.isGroup(prefix) && prefix.length() <= MAX_PREFIX_LENGTH ? idOf(prefix) : "",
        name(prefix, names),
        name(share.resource(), names),
        name(share.namespace(), names),
        share.keys(),
        share.liveBytes(),
        share.oldBytes(),
        share.growthBytesPerSecond(),
        share.writesPerSecond());
  }

  private static String name(String name, NameFilter names) {
    return names.shown() ? TimelineEvent.cut(name) : "";
  }

  private synchronized String idOf(String prefix) {
    String id = ids.computeIfAbsent(prefix, any -> UUID.randomUUID().toString());
    prefixes.put(id, prefix);
    if (ids.size() > MAX_IDS) {
      prefixes.remove(ids.remove(ids.keySet().iterator().next()));
    }
    return id;
  }

  private synchronized Optional<String> prefixOf(String id) {
    return id.isEmpty() ? Optional.of("") : Optional.ofNullable(prefixes.get(id));
  }
}
