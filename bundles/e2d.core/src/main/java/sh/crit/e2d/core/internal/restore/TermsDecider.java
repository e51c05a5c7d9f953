package sh.crit.e2d.core.internal.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.restore.RestoreSurvey.State;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.RestoreTerms;
import sh.crit.e2d.internal.cluster.RestoreTerms.Replay;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;
import sh.crit.e2d.internal.standby.Standbys;

/**
 * Decides the {@link RestoreTerms} of a ballot before this node promises it. The proposer decides
 * them for all. Beside a founder with an earlier version of e2d, which knows no terms, all restore
 * as that version does, and no promise is made if revisions would then go back.
 */
record TermsDecider(
    RestoreSurvey survey,
    AgreedFile leases,
    AgreedFile login,
    EtcdRestore etcd,
    Supplier<List<NodeInfo>> heard) {
  private static final Logger LOG = LoggerFactory.getLogger(TermsDecider.class);

  /** What the operator has to do after a restore beside an earlier version. */
  static final String RESTART = "restart the clients that log in with a password or use locks";

  /**
   * Returns the ballot that this node promises. If the proposer's terms are for earlier versions,
   * but all founders have been upgraded since, it differs from the proposal, which is then made
   * anew.
   */
  Ballot decide(Ballot ballot) throws E2dException {
    Ballot decided = ballot.terms().bindAll() ? ballot : ballot.with(terms(ballot));
    leases.obtain(decided.terms().leases());
    login.obtain(decided.terms().login());
    return decided;
  }

  private RestoreTerms terms(Ballot ballot) throws E2dException {
    Map<NodeInfo, Reply> greeted =
        survey.greet(
            heard.get().stream()
                .filter(n -> ballot.includes(n.peerUrl()) || survey.isPresent(n))
                .toList());
    List<NodeInfo> earlier = earlier(ballot, greeted);
    RestoreSurvey.Result known = survey.of(ballot, greeted);
    if (!earlier.isEmpty()) {
      return asEarlierVersions(ballot, earlier, known);
    }
    boolean earlierMayRead = !with(Outcome.UNKNOWN, greeted).isEmpty();
    if (known.failure().isPresent() && !earlierMayRead) {
      throw known.failure().get();
    }
    long revision =
        TimeShift.revision(
            ballot, known.highest(), known.state().map(State::revision).orElse(known.highest()));
    RestoreTerms terms =
        known
            .state()
            .map(s ->
                new RestoreTerms(Replay.LATEST_TTL, revision, s.ageMillis(), s.leases(), 0, ""))
            // A node of an earlier version may have the backup, and send its database.
            .orElse(new RestoreTerms(Replay.FIRST_TTL, revision, RestoreTerms.DERIVED, "", 0, ""));
    List<NodeInfo> founders =
        with(Outcome.ANSWERED, greeted).stream()
            .filter(node -> ballot.includes(node.peerUrl()))
            .toList();
    return founders.stream().map(greeted::get).allMatch(RestoreSurvey::raisesIndex)
        ? terms.forClients(agreedLogin(ballot, known, founders))
        : terms;
  }

  /**
   * The nodes keep their password only in a restore that somebody has ordered, as one of former
   * users always is. Otherwise a secret that was generated anew would lock out the clients.
   */
  private String agreedLogin(Ballot ballot, RestoreSurvey.Result known, List<NodeInfo> founders) {
    boolean ordered = ballot.instead() != 0 || known.state().filter(State::formerUsers).isPresent();
    return ordered
            && !Standbys.isFollowed(ballot.backup())
            && !etcd.loginName().isEmpty()
            && login.reaches(founders)
        ? ownLogin().map(user -> login.offer(user.toArray())).orElse("")
        : "";
  }

  /** A cluster must come back even if this fails. */
  Optional<Bytes> ownLogin() {
    try {
      return etcd.login();
    } catch (E2dException e) {
      LOG.warn("etcd's user {} may get a previous password: {}", etcd.loginName(), e.getMessage());
      return Optional.empty();
    }
  }

  /** See {@link sh.crit.e2d.core.internal.engine.Restorer#effectsOnClients}. */
  List<String> effectsOnClients(List<NodeInfo> members) {
    Map<NodeInfo, Reply> greeted = survey.greet(members);
    List<NodeInfo> earlier =
        members.stream().filter(node -> !RestoreSurvey.raisesIndex(greeted.get(node))).toList();
    List<String> effects = new ArrayList<>();
    effects.add(
        earlier.isEmpty()
            ? "if a lock that was released in the lost writes is held again, restart its client"
            : names(earlier)
                + " runs an earlier version of e2d or does not answer, so afterwards "
                + RESTART);
    if (!etcd.loginName().isEmpty()) {
      effects.add(
          "etcd's user "
              + etcd.loginName()
              + (earlier.isEmpty() && login.reaches(members)
                  ? " will have the password that the nodes are configured with"
                  : " gets the password of the backup; if that password is different, no backups"
                      + " are taken until you log in with it and run etcdctl user passwd"));
    }
    onOldEtcd(etcd.lastVersion()).ifPresent(effects::add);
    return effects;
  }

  /** etcd 3.4.23 refuses a login that carries an old token, as that of a newer Go client does. */
  static Optional<String> onOldEtcd(String version) {
    return version.startsWith("3.4")
        ? Optional.of(
            "restart the Go applications that log in with a password if they"
                + " hang, because etcd 3.4 may refuse their next login")
        : Optional.empty();
  }

  /** Returns the founders that know no terms. A restarted node may be heard twice for a while. */
  private static List<NodeInfo> earlier(Ballot ballot, Map<NodeInfo, Reply> greeted)
      throws E2dException {
    List<String> current = with(Outcome.ANSWERED, greeted).stream().map(NodeInfo::peerUrl).toList();
    List<NodeInfo> earlier =
        with(Outcome.UNKNOWN, greeted).stream()
            .filter(node -> ballot.includes(node.peerUrl()) && !current.contains(node.peerUrl()))
            .toList();
    for (NodeInfo node : greeted.keySet()) {
      String url = node.peerUrl();
      if (ballot.includes(url)
          && !current.contains(url)
          && earlier.stream().noneMatch(n -> n.peerUrl().equals(url))) {
        throw new E2dException(
            ErrorCode.REFUSED_FOR_NOW,
            "core.restore",
            node.name(),
            node.name() + " " + greeted.get(node).text());
      }
    }
    return earlier;
  }

  private static List<NodeInfo> with(Outcome outcome, Map<NodeInfo, Reply> greeted) {
    return greeted.keySet().stream()
        .filter(node -> greeted.get(node).outcome() == outcome)
        .toList();
  }

  private RestoreTerms asEarlierVersions(
      Ballot ballot, List<NodeInfo> earlier, RestoreSurvey.Result known) throws E2dException {
    requireHigherRevision(ballot, earlier, known, "; the restore continues when");
    LOG.warn(
        "{} runs an earlier version of e2d, so leases age from"
            + " the last write, and by at least a minute",
        names(earlier));
    known.state().ifPresent(s -> survey.note(s.revision() + TimeShift.bump(ballot), true));
    boolean everything = earlier.stream().anyMatch(node -> keepsEverything(node, ballot.backup()));
    return RestoreTerms.earlier(everything ? Replay.EVERYTHING : Replay.FIRST_TTL);
  }

  /**
   * Checks before a running cluster is stopped that its members would promise to restore a backup.
   *
   * @param ballot as it will be proposed
   */
  void requirePossible(Ballot ballot, List<NodeInfo> members) throws E2dException {
    Map<NodeInfo, Reply> greeted = survey.greet(members);
    List<NodeInfo> earlier = with(Outcome.UNKNOWN, greeted);
    if (!earlier.isEmpty()) {
      requireHigherRevision(
          ballot, earlier, survey.of(ballot, greeted), "; nothing was changed. Try again when");
    }
  }

  private void requireHigherRevision(
      Ballot ballot, List<NodeInfo> earlier, RestoreSurvey.Result known, String advice)
      throws E2dException {
    boolean raises = etcd.toolRaisesRevision();
    Optional<Long> result =
        known.state().map(State::revision).filter(r -> r != 0).map(r -> r + TimeShift.bump(ballot));
    if (raises && result.filter(revision -> revision < known.highest()).isEmpty()) {
      return;
    }
    String why =
        raises
            ? "would restore it below revision " + known.highest()
            : "cannot raise its revision with this version of etcd";
    throw new E2dException(
        ErrorCode.FAILED,
        "core.restore",
        ballot.backup(),
        "backup %s is not restored, because the earlier e2d on %s %s, so that watches would miss changes%s you have upgraded e2d there"
            .formatted(ballot.backup(), names(earlier), why, advice));
  }

  private static String names(List<NodeInfo> nodes) {
    return nodes.stream().map(NodeInfo::name).distinct().collect(Collectors.joining(" and "));
  }

  /**
   * Returns how the founders apply the changes. It goes by their promises, which do not change when
   * one of them is upgraded or falls silent. A node that promised as an earlier version has noted
   * nothing, so the others' promises count for it.
   */
  static Replay replay(Ballot ballot, List<NodeInfo> heard) {
    if (ballot.terms().bindAll()) {
      return ballot.terms().replay();
    }
    Stream<Ballot> promises =
        heard.stream().flatMap(n -> n.founding().current().stream()).filter(ballot::isSame);
    boolean everything =
        Stream.concat(Stream.of(ballot), promises)
                .anyMatch(b -> b.terms().replay() == Replay.EVERYTHING)
            || heard.stream()
                .anyMatch(n -> ballot.includes(n.peerUrl()) && keepsEverything(n, ballot.backup()));
    return everything ? Replay.EVERYTHING : Replay.FIRST_TTL;
  }

  /** Every version that leaves out leases or revisions of changes also sends vitals. */
  static boolean keepsEverything(NodeInfo node, String backup) {
    return backup.contains("@") && node.vitals().isEmpty();
  }
}
