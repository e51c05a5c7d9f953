package sh.crit.e2d.keyspace.internal.undelete;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.client.internal.EtcdClient;
import sh.crit.e2d.etcd.internal.EtcdConfig;
import sh.crit.e2d.internal.etcd.client.EtcdKeys;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.operation.Undeletions;
import sh.crit.e2d.keyspace.internal.past.MemberPast;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** A real etcd in which each test has an {@code --etcd-prefix} of its own. Objects are in JSON. */
final class KubernetesBench implements AutoCloseable {
  static final String ENCRYPTED = "k8s:enc:aesgcm:v1:key1:";

  final RealEtcd etcd;
  Consumer<String> progress = line -> {};
  String root = "";

  private final EtcdClient client;
  private final EtcdKeys keys;
  private final Undeleter undeleter;
  private int roots;
  private long state;

  KubernetesBench(Path dir) throws IOException {
    etcd = new RealEtcd("n1", dir, "http");
    etcd.foundAlone("--backend-batch-interval=1ms", "--unsafe-no-fsync").awaitSettled();
    client =
        new EtcdClient(
            (EtcdConfig)
                Proxy.newProxyInstance(
                    EtcdConfig.class.getClassLoader(),
                    new Class<?>[] {EtcdConfig.class},
                    (proxy, method, arguments) -> method.getDefaultValue()));
    keys = client.keys();
    undeleter =
        new Undeleter(
            new MemberPast(new NodeFiles(etcd.dataDir)),
            Optional::empty,
            keys,
            List::of,
            dir.resolve("undelete"));
  }

  /** Begins another cluster of Kubernetes, with the namespace "n". */
  void nextRoot() {
    root = "/clusters/" + ++roots + ".example/";
    progress = line -> {};
    put("namespaces/n", object("ns", "", ""));
  }

  /** An object with more fields of its metadata and of itself, with apostrophes for quotes. */
  static String object(String uid, String meta, String fields) {
    return "{'metadata':{'uid':'%s'%s}%s}"
        .formatted(uid, meta.isEmpty() ? "" : "," + meta, fields.isEmpty() ? "" : "," + fields)
        .replace('\'', '"');
  }

  static String ownedBy(String kind, String name, String uid) {
    return "'ownerReferences':[{'apiVersion':'v1','kind':'%s','name':'%s','uid':'%s'}]"
        .formatted(kind, name, uid);
  }

  /** The claim "c" of the namespace "n". */
  static String claim(String uid, String volume, String meta) {
    return object(uid, meta, "'spec':{'volumeName':'" + volume + "'},'status':{'phase':'Bound'}");
  }

  static String volume(String claimUid, String policy, String phase) {
    return object(
        "v",
        "",
        ("'spec':{'csi':{'driver':'d','volumeHandle':'disk'},'persistentVolumeReclaimPolicy':'%s',"
                + "'claimRef':{'namespace':'n','name':'c','uid':'%s'}},'status':{'phase':'%s'}")
            .formatted(policy, claimUid, phase));
  }

  /** Writes keys below the root, each followed by its value. No two roots share a UID. */
  void put(String... keysAndValues) {
    for (int i = 0; i < keysAndValues.length; i += 2) {
      String value = keysAndValues[i + 1].replaceAll("uid\":\"(?!\")", "$0" + roots + "-");
      etcd.put(root + keysAndValues[i], value.getBytes(StandardCharsets.UTF_8));
    }
  }

  void delete(String... names) {
    List.of(names).forEach(name -> etcd.delete(root + name));
  }

  /** Makes the present the state that "@" stands for in an operation. */
  void mark() {
    state = revision();
  }

  long revision() {
    return etcd.status().revision();
  }

  /** The revision of a key's last change; 0 if it is absent. */
  long modified(String name) throws E2dException {
    return keys.modified(List.of(etcd.clientUrl), List.of(Bytes.of(root + name))).get(0);
  }

  /** In the flags, "~" stands for the root. */
  PreparedOperation prepare(String flags, boolean confirming) throws E2dException {
    String subject = flags.replace("~", root).replace("@", "--at=" + state);
    return undeleter.prepare(
        (Operation.Undelete) Operation.of(Operation.Kind.UNDELETE, subject, "").intent(),
        confirming,
        new Undeletions.Target(1, revision(), List.of(etcd.clientUrl), Long.MAX_VALUE),
        line -> progress.accept(line));
  }

  String plan(String flags) throws E2dException {
    return String.join("\n", prepare(flags, false).effects());
  }

  String run(String flags) throws E2dException {
    return String.join("\n", prepare(flags, false).action().run());
  }

  void assertRefused(String flags, String... words) {
    long before = revision();
    String message = assertThrows(E2dException.class, () -> run(flags)).getMessage();
    assertSays(message, words);
    assertFalse(message.contains("\n"), message);
    assertEquals(before, revision());
  }

  void assertSays(String text, String... words) {
    for (String each : words) {
      assertTrue(text.contains(each.replace("~", root)), each + " is not in: " + text);
    }
  }

  @Override
  public void close() {
    undeleter.close();
    client.close();
    etcd.close();
  }
}
