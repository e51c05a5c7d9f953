package sh.crit.e2d.core.internal.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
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
 * Decides the {@link RestoreTerms} of a ballot, the proposal for a restore, before this node votes
 * for it. The proposing node decides the terms for all nodes.
 */
record TermsDecider(
    RestoreSurvey survey,
    AgreedFile leases,
    AgreedFile login,
    EtcdRestore etcd,
    Supplier<List<NodeInfo>> knownNodes) {
  private static final Logger LOG = LoggerFactory.getLogger(TermsDecider.class);

  /**
   * Returns the ballot that this node votes for, and decides its terms if they are not binding yet.
   * e2d 1.1.0 proposes non-binding terms if an initial member did not support the request for
   * terms. This node's vote then differs from the proposal, so the proposal is made again.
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
            knownNodes.get().stream()
                .filter(n -> ballot.includes(n.peerUrl()) || survey.isPresent(n))
                .toList());
    List<NodeInfo> initialMembers = answeringInitialMembers(ballot, greeted);
    RestoreSurvey.Result known = survey.of(ballot, greeted);
    if (known.failure().isPresent()) {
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
            // If no store has reported on the backup, use fallback terms rather than fail, because
            // another node may still send the database.
            .orElse(new RestoreTerms(Replay.FIRST_TTL, revision, RestoreTerms.DERIVED, "", 0, ""));
    return terms.forClients(agreedLogin(ballot, known, initialMembers));
  }

  /**
   * Returns the hash of the nodes' etcd credentials if these are to replace the ones in the backup;
   * otherwise empty. They do so only in a restore that an operator has requested. A backup with
   * outdated etcd users is never restored without such a request. In an automatic restore, a
   * regenerated secret would replace the password and lock out the clients.
   */
  private String agreedLogin(
      Ballot ballot, RestoreSurvey.Result known, List<NodeInfo> initialMembers) {
    boolean ordered = ballot.instead() != 0 || known.state().filter(State::formerUsers).isPresent();
    return ordered
            && !Standbys.isFollowed(ballot.backup())
            && !etcd.loginName().isEmpty()
            && login.reaches(initialMembers)
        ? ownLogin().map(user -> login.offer(user.toArray())).orElse("")
        : "";
  }

  /**
   * Returns this node's etcd credentials. A failure is only logged, because it must not prevent a
   * restore or recovery.
   */
  Optional<Bytes> ownLogin() {
    try {
      return etcd.login();
    } catch (E2dException e) {
      LOG.warn("etcd's user {} may get a previous password: {}", etcd.loginName(), e.getMessage());
      return Optional.empty();
    }
  }

  /** See {@link sh.crit.e2d.core.internal.engine.step.Restorer#effectsOnClients}. */
  List<String> effectsOnClients(List<NodeInfo> members) {
    List<String> effects = new ArrayList<>();
    effects.add("if a lock that was released in the lost writes is held again, restart its client");
    if (!etcd.loginName().isEmpty()) {
      effects.add(
          "etcd's user "
              + etcd.loginName()
              + (login.reaches(members)
                  ? " will have the password that the nodes are configured with"
                  : " gets the password of the backup; if that password is different, no backups"
                      + " are taken until you log in with it and run etcdctl user passwd"));
    }
    onOldEtcd(etcd.lastVersion()).ifPresent(effects::add);
    return effects;
  }

  /**
   * Returns advice for the operator if the version is etcd 3.4. etcd 3.4.23 refuses a login request
   * that carries an old auth token, as the requests of newer Go clients do.
   */
  static Optional<String> onOldEtcd(String version) {
    return version.startsWith("3.4")
        ? Optional.of(
            "restart the Go applications that log in with a password if they"
                + " hang, because etcd 3.4 may refuse their next login")
        : Optional.empty();
  }

  /**
   * Returns the initial members that have answered. A restarted node may appear twice for a while.
   *
   * @throws E2dException REFUSED_FOR_NOW if no node has answered at the peer URL of an initial
   *     member
   */
  private static List<NodeInfo> answeringInitialMembers(Ballot ballot, Map<NodeInfo, Reply> greeted)
      throws E2dException {
    List<NodeInfo> asked =
        greeted.keySet().stream().filter(node -> ballot.includes(node.peerUrl())).toList();
    List<NodeInfo> answering =
        asked.stream().filter(node -> greeted.get(node).outcome() == Outcome.ANSWERED).toList();
    for (NodeInfo node : asked) {
      if (answering.stream().noneMatch(other -> other.peerUrl().equals(node.peerUrl()))) {
        throw new E2dException(
            ErrorCode.REFUSED_FOR_NOW,
            "core.restore",
            node.name(),
            node.name() + " " + greeted.get(node).text());
      }
    }
    return answering;
  }
}
