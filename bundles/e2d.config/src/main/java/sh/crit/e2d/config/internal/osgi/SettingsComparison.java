package sh.crit.e2d.config.internal.osgi;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.internal.command.Settings;
import sh.crit.e2d.config.internal.model.SharedSettings;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.runtime.Loop;

/** Warns while this node and others differ in a setting that must be the same on all nodes. */
@Component(immediate = true, service = WarningSource.class)
public final class SettingsComparison implements WarningSource {
  private static final Logger LOG = LoggerFactory.getLogger(SettingsComparison.class);

  /**
   * The topic of the request to other nodes. It has version 2, because nodes that use version 1
   * have other defaults, and would seem to differ during an upgrade.
   */
  private static final String TOPIC = "settings-2";

  private static final Duration INTERVAL = Duration.ofSeconds(20);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration PRESENCE = Duration.ofSeconds(10);

  private final Settings settings;
  private final Gossip gossip;
  private final Questions questions;
  private final Gossip.Subscription answering;
  private final Differences differences = new Differences();
  private final Loop loop = new Loop("the comparison of settings", Loop.BRIEF, LOG::error);
  private volatile List<String> warnings = List.of();

  @Activate
  public SettingsComparison(
      @Reference Settings settings, @Reference Gossip gossip, @Reference Questions questions) {
    this.settings = settings;
    this.gossip = gossip;
    this.questions = questions;
    this.answering =
        questions.answer(TOPIC, Questions.Asker.ANYBODY, any -> Differences.text(own()));
    loop.start("e2d-config-compare", INTERVAL, INTERVAL, this::compare);
  }

  private Map<String, String> own() {
    try {
      return SharedSettings.of(settings.state().inForce().configuration());
    } catch (E2dException e) {
      return Map.of();
    }
  }

  /**
   * Compares the settings with those of the peers. A node that runs e2d 1.1.0 does not support the
   * request, and is skipped.
   */
  private void compare() {
    Optional<String> token = gossip.published().map(NodeInfo::clusterToken);
    Map<String, CompletableFuture<Questions.Reply>> replies = new TreeMap<>();
    for (PeerSighting peer : gossip.sightings()) {
      if (System.nanoTime() - peer.lastSeenNanos() < PRESENCE.toNanos()
          && token.equals(Optional.of(peer.info().clusterToken()))) {
        replies.put(peer.info().name(), questions.ask(peer.info(), TOPIC, "", TIMEOUT));
      }
    }
    Map<String, String> answers = new TreeMap<>();
    replies.forEach((name, reply) -> {
      if (reply.join().outcome() == Questions.Outcome.ANSWERED) {
        answers.put(name, reply.join().text());
      }
    });
    List<String> now = differences.warnings(own(), answers, System.nanoTime());
    now.stream().filter(line -> !warnings.contains(line)).forEach(line -> LOG.warn("{}", line));
    warnings = now;
  }

  @Override
  public List<String> warnings() {
    return warnings;
  }

  @Override
  public List<Notice> notices() {
    return WarningCode.CONFIG_MISMATCH.all(warnings());
  }

  @Deactivate
  void close() {
    loop.close();
    answering.close();
  }
}
