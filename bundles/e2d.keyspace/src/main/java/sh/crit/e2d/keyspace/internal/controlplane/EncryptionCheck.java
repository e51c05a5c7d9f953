package sh.crit.e2d.keyspace.internal.controlplane;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.keyspace.KeyNames;

/** Tests whether an API server with the saved configuration could read the stored objects. */
record EncryptionCheck(EncryptionProviders providers, FileFindings findings) {
  private static final int MAX_NAMED = 3;

  /** How well the saved encryption keys fit a stored object, from best to worst. */
  private enum Fit {
    READABLE,
    IN_KMS,
    WRONG_SECRET,
    MISSING
  }

  void run(EncryptionSamples samples) {
    String source = providers.source();
    if (!source.isEmpty() && providers.keys().isEmpty()) {
      findings.fail(source + " is not a valid encryption configuration");
    }
    providers.keys().stream()
        .filter(key -> !key.isValid())
        .forEach(key ->
            findings.fail(
                "the encryption key %s in %s is invalid".formatted(name(key.id()), source)));
    Map<String, Map<Fit, List<String>>> byKey = new TreeMap<>();
    for (EncryptionSamples.Group group : samples.groups()) {
      List<ProviderKey> keys = providers.keysFor(group.resource());
      Fit worst =
          samples.heads(group).stream()
              .map(head -> fit(keys, head))
              .max(Comparator.naturalOrder())
              .orElseThrow();
      byKey
          .computeIfAbsent(group.key(), any -> new TreeMap<>())
          .computeIfAbsent(worst, any -> new ArrayList<>())
          .add(group.resource());
    }
    byKey.forEach(
        (key, fits) -> fits.forEach((fit, resources) -> report(key, fit, list(resources))));
    if (!samples.isComplete()) {
      findings.note("there are too many resources to test the encryption keys of all of them");
    }
  }

  private static Fit fit(List<ProviderKey> keys, Bytes head) {
    List<ProviderKey> named = keys.stream().filter(key -> key.appliesTo(head)).toList();
    if (named.isEmpty()) {
      return Fit.MISSING;
    }
    if (named.get(0).isKms()) {
      return Fit.IN_KMS;
    }
    return named.stream().anyMatch(key -> key.decrypt(head).isPresent())
        ? Fit.READABLE
        : Fit.WRONG_SECRET;
  }

  private void report(String key, Fit fit, String resources) {
    String source = providers.source();
    if (key.equals(EncryptionSamples.IDENTITY)) {
      if (fit == Fit.MISSING) {
        findings.fail(
            "some %s are not encrypted, but %s has no identity provider for them"
                .formatted(resources, source));
      }
      return;
    }
    String subject = "the encryption key " + name(key);
    String place = source.isEmpty() ? ": no encryption configuration was saved" : " from " + source;
    switch (fit) {
      case READABLE -> findings.note(subject + " decrypts " + resources);
      case IN_KMS ->
          findings.note(
              "%s for %s is in a KMS and was not tested; keep that key and the KMS plugin"
                  .formatted(subject, resources));
      case WRONG_SECRET ->
          findings.fail(
              "%s in %s does not decrypt all %s: another key with the same name is missing"
                  .formatted(subject, source, resources));
      case MISSING -> findings.fail(subject + " for " + resources + " is missing" + place);
    }
  }

  /** Turns {@code aescbc:v1:key1} into {@code key1 (aescbc)}. */
  private static String name(String id) {
    return id.replaceFirst("^([^:]*):[^:]*:(.*)", "$2 ($1)");
  }

  private static String list(List<String> resources) {
    String first =
        resources.stream().limit(MAX_NAMED).map(KeyNames::quote).collect(Collectors.joining(", "));
    int more = resources.size() - MAX_NAMED;
    return more > 0 ? first + " and " + HumanText.count(more, "other resource") : first;
  }
}
