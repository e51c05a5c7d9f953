package sh.crit.e2d.crypto.internal.pki;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.internal.crypto.ClientCertificateView;
import sh.crit.e2d.internal.crypto.ClientCertificates;
import sh.crit.e2d.internal.etcd.client.EtcdKeys;
import sh.crit.e2d.transport.tls.PemFile;

/**
 * Tracks client certificates in etcd and in a file on this node, and merges the two lists.
 *
 * <p>The list in etcd reaches new nodes, backups and standby clusters. The file keeps the records
 * that a restore to an earlier time would drop, and those added while etcd accepted no writes.
 *
 * <p>A renewed certificate replaces the previous one in the list. A certificate with the same name
 * but a new key gets its own record. Other nodes see a change within a minute.
 *
 * <p>While etcd accepts no writes, as on a standby, a change stays on the node where it was made. A
 * certificate that is configured in tls.clients is listed only on the node that renews it.
 */
final class ClientRegister implements ClientCertificates {
  private static final Logger LOG = LoggerFactory.getLogger(ClientRegister.class);

  /** How long a warning lasts after a certificate expires, and how early it can begin. */
  private static final Duration NOTICE = Duration.ofDays(30);

  private static final int ATTEMPTS = 5;

  private final Path file;
  private final Path caCert;
  private final Optional<Path> caKey;
  private final Supplier<List<CertificateView>> nodeCertificates;
  private final SharedList shared;
  private final Clock clock;
  private List<ClientRecord> records = List.of();
  private List<ClientRecord> saved = List.of();
  private Set<ClientRecord> stored = Set.of();
  private volatile List<ClientCertificateView> views = List.of();

  /** The list in etcd. */
  interface SharedList {
    Optional<EtcdKeys.Entry> read() throws E2dException;

    /** Writes the list, or returns false if it has changed since the given revision. */
    boolean write(String json, long revision) throws E2dException;
  }

  ClientRegister(
      Path file,
      Path caCert,
      Optional<Path> caKey,
      Supplier<List<CertificateView>> ofNode,
      SharedList shared,
      Clock clock) {
    this.file = file;
    this.caCert = caCert;
    this.caKey = caKey;
    this.nodeCertificates = ofNode;
    this.shared = shared;
    this.clock = clock;
  }

  @Override
  public List<ClientCertificateView> remembered() {
    return views;
  }

  List<String> warnings() {
    return views.stream()
        .filter(each -> !each.problem().isEmpty())
        .map(each ->
            "the client certificate "
                + each.name()
                + " "
                + each.problem()
                + "; renew it with e2d certs renew, or if nobody uses it: e2d certs forget "
                + each.id())
        .toList();
  }

  @Override
  public synchronized List<ClientCertificateView> list(Consumer<String> notes) throws E2dException {
    update().ifPresent(notes);
    return Stream.concat(views.stream(), autoRenewed().stream()).toList();
  }

  @Override
  public synchronized List<ClientCertificateView> remember(byte[] content, Consumer<String> notes)
      throws E2dException {
    ClientRecord given;
    try {
      given = recordOf(PemFile.of(Path.of("the file"), content).chain());
    } catch (GeneralSecurityException e) {
      throw new E2dException(ErrorCode.BAD_USAGE, "certs.remember", "FILE", e.getMessage(), e);
    }
    Optional<String> failure = update();
    if (find(given.id()).isEmpty()
        && records.stream().filter(this::isRecent).count() >= ClientRecord.MAX) {
      throw refusal(
          ErrorCode.PRECONDITION_FAILED,
          "the cluster remembers no more than " + ClientRecord.MAX + " certificates");
    }
    supersede(given, false);
    finish(failure, notes);
    return Stream.concat(views.stream(), autoRenewed().stream())
        .filter(each -> each.name().equals(given.name()) || each.id().equals(given.id()))
        .toList();
  }

  @Override
  public synchronized ClientCertificateView forget(String nameOrId, Consumer<String> notes)
      throws E2dException {
    Optional<String> failure = update();
    Predicate<ClientCertificateView> meant =
        each -> each.id().equals(nameOrId) || each.name().equals(nameOrId);
    List<ClientCertificateView> named = views.stream().filter(meant).toList();
    String quoted = "'" + Subjects.printable(nameOrId) + "'";
    if (named.isEmpty()) {
      throw refusal(
          ErrorCode.NOT_FOUND,
          autoRenewed().stream().anyMatch(meant)
              ? "this node renews " + quoted + "; remove it from tls.clients instead"
              : "no certificate " + quoted + " is remembered; see e2d certs list");
    } else if (named.size() > 1) {
      throw refusal(
          ErrorCode.BAD_USAGE,
          "several certificates are named "
              + quoted
              + "; give one of the IDs: "
              + named.stream()
                  .map(each -> each.id() + " (until " + each.notAfter() + ")")
                  .collect(Collectors.joining(", ")));
    }
    supersede(find(named.get(0).id()).orElseThrow(), true);
    finish(failure, notes);
    return named.get(0);
  }

  /**
   * Completes a change: merges the list with etcd's, then updates the views and the file. Skips
   * etcd if the preceding merge failed, to avoid waiting for it twice.
   */
  private void finish(Optional<String> failure, Consumer<String> notes) throws E2dException {
    forgetAutoRenewed();
    failure.or(this::exchange).ifPresent(notes);
    publish();
  }

  /**
   * Merges the lists of the file and of etcd, and checks the certificates. Returns the reason if
   * the merge with etcd failed.
   */
  synchronized Optional<String> update() throws E2dException {
    try {
      saved = Files.exists(file) ? ClientRecord.parse(Files.readAllBytes(file)) : List.of();
    } catch (IOException e) {
      LOG.debug("{} is written anew: {}", file, FileErrors.reason(e));
      saved = List.of();
    }
    records = ClientRecord.merge(records, saved);
    findFirstClient();
    forgetAutoRenewed();
    Optional<String> failure = exchange();
    publish();
    return failure;
  }

  private Optional<String> exchange() {
    try {
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        Optional<EtcdKeys.Entry> entry = shared.read();
        List<ClientRecord> theirs =
            entry.map(its -> ClientRecord.parse(its.value().toArray())).orElse(List.of());
        stored = Set.copyOf(theirs);
        records = ClientRecord.merge(records, theirs);
        if (records.stream().noneMatch(this::needsStoring)) {
          return Optional.empty();
        }
        if (shared.write(
            ClientRecord.json(records), entry.map(EtcdKeys.Entry::modified).orElse(0L))) {
          stored = Set.copyOf(records);
          return Optional.empty();
        }
      }
      throw refusal(ErrorCode.REFUSED_FOR_NOW, "etcd has not accepted the list");
    } catch (E2dException e) {
      return Optional.of(
          "this node uses its own list of certificates, and will merge it with the cluster's later: "
              + e.getMessage());
    }
  }

  /**
   * Whether a record must be written to etcd. A record that no operator registered is written only
   * once the other nodes have to warn of its expiry, so that a new cluster contains no keys.
   */
  private boolean needsStoring(ClientRecord record) {
    return !stored.contains(record) && (record.version() != ClientRecord.FOUND || endsSoon(record));
  }

  /** Registers the client certificate that {@code certs init} creates before a cluster exists. */
  private void findFirstClient() {
    Path first = caCert.resolveSibling("client.crt");
    if (!Files.exists(first)) {
      return;
    }
    try {
      ClientRecord found = recordOf(CertificatePair.readChain(first));
      Optional<ClientRecord> known = find(found.id());
      if (known.isEmpty()) {
        records = ClientRecord.merge(records, List.of(found));
      } else if (!known.get().forgotten() && known.get().notBefore() < found.notBefore()) {
        supersede(found, false);
      }
    } catch (E2dException e) {
      LOG.debug("{} is not watched: {}", first, e.getMessage());
    }
  }

  /**
   * Forgets the certificates that this node renews automatically, because each renewal would make
   * the recorded expiry date wrong.
   */
  private void forgetAutoRenewed() {
    for (ClientCertificateView each : autoRenewed()) {
      find(each.id())
          .filter(known -> !known.forgotten())
          .ifPresent(known -> supersede(known, true));
    }
  }

  private List<ClientCertificateView> autoRenewed() {
    return nodeCertificates.get().stream()
        .filter(CertificateView::isForClient)
        .map(each ->
            new ClientCertificateView(
                each.use().substring(CertificateView.CLIENT.length()),
                idOf(each),
                each.notAfter(),
                each.file(),
                false,
                each.problem()))
        .toList();
  }

  private static String idOf(CertificateView kept) {
    try {
      return ClientRecord.idOf(CertificatePair.readChain(Path.of(kept.file())).get(0));
    } catch (E2dException e) {
      // The CertificateView already reports that the file cannot be read.
      return "";
    }
  }

  private ClientRecord recordOf(List<X509Certificate> chain) throws E2dException {
    if (!Subjects.isClient(chain.get(0))) {
      throw refusal(
          ErrorCode.BAD_USAGE,
          "the certificate belongs to a node or a CA; e2d status watches those");
    }
    return ClientRecord.of(
        chain.get(0),
        TrustedCas.read(caCert)
            .signerOf(chain)
            .orElseThrow(() ->
                refusal(ErrorCode.BAD_USAGE, "the certificate is not from a CA in " + caCert)));
  }

  private Optional<ClientRecord> find(String id) {
    return records.stream().filter(each -> each.id().equals(id)).findFirst();
  }

  /**
   * Replaces a record with a higher version of it. The version is based on the clock, but only to
   * order concurrent changes on different nodes.
   */
  private void supersede(ClientRecord record, boolean forgotten) {
    long known = find(record.id()).map(ClientRecord::version).orElse(ClientRecord.FOUND);
    records =
        ClientRecord.merge(
            records, List.of(record.with(Math.max(known + 1, clock.millis()), forgotten)));
  }

  private void publish() throws E2dException {
    List<ClientRecord> shown =
        records.stream().filter(each -> !each.forgotten() && isRecent(each)).toList();
    UnaryOperator<String> ofCa = shown.isEmpty() ? any -> "" : problemsOfCas();
    views = shown.stream().map(each -> view(each, ofCa.apply(each.authority()))).toList();
    try {
      // Do not create a missing directory, because the disk may be gone.
      if (!records.equals(saved) && Files.isDirectory(file.getParent())) {
        DurableFile.replace(file, ClientRecord.json(records));
        saved = records;
      }
    } catch (IOException e) {
      throw NewFile.unusable(file, "cannot be written: " + FileErrors.reason(e), e);
    }
  }

  /**
   * Returns a function that maps a CA's ID to the problem, if any, of the certificates that this CA
   * signed.
   */
  private UnaryOperator<String> problemsOfCas() {
    try {
      TrustedCas all = TrustedCas.read(caCert);
      Map<String, String> problems = new HashMap<>();
      all.certificates().forEach(each -> problems.put(ClientRecord.idOf(each), ""));
      if (caKey.isPresent() && problems.size() > 1) {
        for (X509Certificate previous : all.previousOf(caKey.get())) {
          problems.put(ClientRecord.idOf(previous), "is from a CA that no longer signs");
        }
      }
      return id -> problems.getOrDefault(id, "is from a CA that this node does not trust");
    } catch (E2dException e) {
      // The node's status already reports problems with the CA's files.
      return any -> "";
    }
  }

  private ClientCertificateView view(ClientRecord record, String ofCa) {
    String problem = ofCa;
    if (!clock.instant().isBefore(record.end())) {
      problem = "expired on " + record.end();
    } else if (problem.isEmpty() && endsSoon(record)) {
      problem = "expires on " + record.end();
    }
    return new ClientCertificateView(
        record.name(), record.id(), record.end().toString(), "", stored.contains(record), problem);
  }

  /**
   * Whether it is time to warn of a certificate's expiry. For a short-lived certificate, that is
   * only the last third of its lifetime, so that a renewal clears the warning.
   */
  private boolean endsSoon(ClientRecord record) {
    long third = (record.notAfter() - record.notBefore()) / KeptCertificate.PARTS;
    long notice = Math.max(0, Math.min(NOTICE.toSeconds(), third));
    return !clock.instant().plusSeconds(notice).isBefore(record.end());
  }

  private boolean isRecent(ClientRecord record) {
    return clock.instant().minus(NOTICE).isBefore(record.end());
  }

  static E2dException refusal(ErrorCode code, String message) {
    return new E2dException(code, "certs.register", "", message);
  }
}
