package sh.crit.e2d.itests.chaos.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;

/** Somebody who runs plain etcds on the machines, with etcd's own tools. */
public final class EtcdOwner {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Duration BETWEEN_ATTEMPTS = Duration.ofSeconds(1);

  private final Path home;
  private final Optional<Path> pki;
  private final List<String> flags;
  private Path program;
  private int token;
  private boolean users;

  /**
   * Creates it; nothing runs yet.
   *
   * @param home the unpacked appliance, whose command makes the certificates
   * @param pki the directory of the CA and the client's certificate; empty without TLS
   * @param flags what each etcd gets beside its name, addresses and files
   */
  public EtcdOwner(Path home, Path program, Optional<Path> pki, List<String> flags) {
    this.home = home;
    this.program = program;
    this.pki = pki;
    this.flags = List.copyOf(flags);
  }

  /** Gives the next cluster another ID than the last one had at the same addresses. */
  public void changeToken() {
    token++;
  }

  /** Starts an empty cluster without users in place of whatever these machines had. */
  public void found(List<ChaosNode> members) {
    erase(members);
    start(members, false);
  }

  /** Starts a cluster from a snapshot file in place of whatever these machines had. */
  public void restore(List<ChaosNode> members, Path file) {
    erase(members);
    Path etcdutl = program.resolveSibling("etcdutl");
    Path tool = Files.exists(etcdutl) ? etcdutl : program.resolveSibling("etcdctl");
    for (ChaosNode member : members) {
      Commands.run(
          List.of(tool.toString(), "snapshot", "restore", file.toString()),
          identity(member, members));
    }
    start(members, users);
  }

  /** Stops all members, copies their data directories, and starts them again. */
  public void copyDisks(List<ChaosNode> members) {
    members.forEach(ChaosNode::killEtcd);
    members.forEach(member ->
        Commands.run(List.of(), "cp -a %1$s %1$s.old".formatted(member.disk().plainData())));
    start(members, users);
  }

  /** Starts the members from those copies. */
  public void useOldDisks(List<ChaosNode> members) {
    erase(members);
    members.forEach(
        member -> Commands.run(List.of(), "mv %1$s.old %1$s".formatted(member.disk().plainData())));
    start(members, users);
  }

  private static void erase(List<ChaosNode> members) {
    members.forEach(ChaosNode::killEtcd);
    members.forEach(member -> Trees.delete(member.disk().plainData()));
  }

  private void start(List<ChaosNode> members, boolean logIn) {
    for (ChaosNode member : members) {
      member.useLogins(logIn);
      start(member, members, "new");
    }
  }

  private void start(ChaosNode member, List<ChaosNode> members, String state) {
    String words =
        "%s --initial-cluster-state=%s --listen-peer-urls=%s --listen-client-urls=%s --advertise-client-urls=%4$s"
            .formatted(identity(member, members), state, member.peerUrl(), member.clientUrl());
    List<String> line = new ArrayList<>(List.of(program.toString()));
    line.addAll(List.of(words.split(" ", -1)));
    // On busy cores, the logins of all clients at once would time out again and again.
    line.add("--bcrypt-cost=4");
    line.addAll(flags);
    pki.ifPresent(ca -> line.addAll(certify(member, ca)));
    member.plain().install(line);
    member.plain().start();
  }

  private String identity(ChaosNode member, List<ChaosNode> members) {
    String all =
        members.stream()
            .map(each -> each.name() + "=" + each.peerUrl())
            .collect(Collectors.joining(","));
    return "--name=%s --data-dir=%s --initial-advertise-peer-urls=%s --initial-cluster=%s --initial-cluster-token=t%d"
        .formatted(member.name(), member.disk().plainData(), member.peerUrl(), all, token);
  }

  /** Makes a certificate for the member's address, and returns the flags that name it. */
  private List<String> certify(ChaosNode member, Path ca) {
    String address = member.host().address();
    Path own = ca.resolve(address);
    if (!Files.exists(own)) {
      Commands.run(List.of(), "cp -p %1$s/ca.crt %1$s/ca.key %2$s".formatted(ca, Trees.make(own)));
      Commands.run(
          List.of(), "%s/bin/e2d certs init --dir %s --hosts %s".formatted(home, own, address));
    }
    return Stream.of(
            "cert-file=" + own.resolve("peer.crt"),
            "key-file=" + own.resolve("peer.key"),
            "trusted-ca-file=" + own.resolve("ca.crt"),
            "client-cert-auth")
        .flatMap(flag -> Stream.of("--" + flag, "--peer-" + flag))
        .toList();
  }

  /** Restarts a member with an etcd of the appliance, which all later ones run too. */
  public void upgrade(ChaosNode member, List<ChaosNode> members, String minor) {
    program = home.resolve("etcd/" + minor + "/etcd");
    member.plain().stop();
    start(member, members, "existing");
  }

  /** Removes a member through another one, and deletes its data. */
  public void remove(ChaosNode member, ChaosNode through) {
    long id = member.endpoint().status(PATIENCE).getHeader().getMemberId();
    erase(List.of(member));
    insist(through, "member remove " + Long.toHexString(id), "member not found");
  }

  /** Adds a member through another one, and starts it. */
  public void add(ChaosNode member, ChaosNode through, List<ChaosNode> members) {
    insist(
        through,
        "member add %s --peer-urls=%s".formatted(member.name(), member.peerUrl()),
        "already exists");
    start(member, members, "existing");
  }

  /** etcd refuses a change of its members until all have been connected for some seconds. */
  private void insist(ChaosNode through, String command, String whenDone) {
    Waits.until(
        "etcdctl " + command,
        () -> {
          Waits.pass(BETWEEN_ATTEMPTS);
          Commands.Result result = etcdctl(through, command);
          return result.exit() == 0 || result.output().contains(whenDone);
        });
  }

  /** Switches authentication on, and lets the clients of these members log in. */
  public void enableUsers(List<ChaosNode> members) {
    ChaosUsers.enable(members.get(0).endpoint());
    users = true;
    members.forEach(member -> member.useLogins(true));
  }

  public boolean hasUsers() {
    return users;
  }

  /** Runs a command, whose words are separated by single spaces, against one member. */
  public Commands.Result etcdctl(ChaosNode member, String command) {
    String line =
        "%s %s --command-timeout=60s --endpoints=%s"
                .formatted(program.resolveSibling("etcdctl"), command, member.clientUrl())
            + pki.map(
                    " --cacert=%1$s/ca.crt --cert=%1$s/client.crt --key=%1$s/client.key"::formatted)
                .orElse("")
            + (users ? " --user=root:" + Access.OPEN.as(ChaosUsers.ROOT).password() : "");
    return Commands.attempt(List.of(line.split(" ", -1)));
  }
}
