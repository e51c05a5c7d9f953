package sh.crit.e2d.keyspace.internal.controlplane;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.YamlValue;

/** A Kubernetes EncryptionConfiguration. It selects a resource's keys as the API server does. */
final class EncryptionProviders {
  static final EncryptionProviders NONE = new EncryptionProviders("", new byte[0]);

  /** Limits the number of encryption keys, because YAML aliases let a small file repeat many. */
  private static final int MAX_KEYS = 5000;

  private final String source;
  private final List<Rule> rules = new ArrayList<>();
  private final List<ProviderKey> keys = new ArrayList<>();

  private record Rule(Set<String> resources, List<ProviderKey> keys) {}

  /** Parses a file; an invalid one yields no keys. {@code source} names the file in messages. */
  EncryptionProviders(String source, byte[] file) {
    this.source = source;
    for (YamlValue rule : YamlValue.parse(file).get("resources").items()) {
      List<ProviderKey> own =
          rule.get("providers").items().stream()
              .flatMap(provider -> keysOf(provider).stream())
              .limit((long) MAX_KEYS - keys.size())
              .toList();
      Set<String> resources =
          rule.get("resources").texts().stream()
              .map(name -> name.contains(".") ? name : name + ".")
              .collect(Collectors.toSet());
      keys.addAll(own);
      rules.add(new Rule(resources, own));
    }
  }

  /** Decodes a base64 field in a Kubernetes file. Returns no bytes if it is invalid. */
  static byte[] base64(String text) {
    try {
      return Base64.getDecoder().decode(text.replaceAll("[\r\n]", ""));
    } catch (IllegalArgumentException e) {
      return new byte[0];
    }
  }

  private static List<ProviderKey> keysOf(YamlValue provider) {
    List<ProviderKey> found = new ArrayList<>();
    for (String type : List.of("aescbc", "aesgcm", "secretbox")) {
      for (YamlValue key : provider.get(type).get("keys").items()) {
        found.add(
            new ProviderKey(type, "v1", key.get("name").text(), base64(key.get("secret").text())));
      }
    }
    YamlValue kms = provider.get("kms");
    if (kms.isPresent()) {
      String version = kms.get("apiVersion").text();
      found.add(
          new ProviderKey(
              "kms", version.isEmpty() ? "v1" : version, kms.get("name").text(), new byte[0]));
    }
    if (provider.get(EncryptionSamples.IDENTITY).isPresent()) {
      found.add(ProviderKey.IDENTITY);
    }
    return found;
  }

  /** Returns the configuration's name for messages; empty if there is no configuration. */
  String source() {
    return source;
  }

  List<ProviderKey> keys() {
    return keys;
  }

  /**
   * Returns the encryption keys that apply to a resource. A resource whose API group is unknown may
   * use any key, or be unencrypted. Such resources include ranges and masterleases, which the API
   * server does not encrypt even if {@code *.*} is configured.
   */
  List<ProviderKey> keysFor(String resource) {
    Optional<String> qualified = BuiltInGroups.qualify(resource);
    if (qualified.isEmpty()) {
      return Stream.concat(keys.stream(), Stream.of(ProviderKey.IDENTITY)).toList();
    }
    String name = qualified.get();
    return Stream.of(name, "*" + name.substring(name.indexOf('.')), "*.*")
        .map(this::listedFor)
        .filter(listed -> !listed.isEmpty())
        .findFirst()
        .orElse(List.of(ProviderKey.IDENTITY));
  }

  private List<ProviderKey> listedFor(String name) {
    return rules.stream()
        .filter(rule -> rule.resources().contains(name))
        .flatMap(rule -> rule.keys().stream())
        .toList();
  }

  /**
   * Returns the plaintext of a stored value; empty if its encryption key is missing or in a KMS.
   */
  Optional<Bytes> read(String resource, Bytes value) {
    return Stream.concat(Stream.of(ProviderKey.IDENTITY), keysFor(resource).stream())
        .flatMap(key -> key.decrypt(value).stream())
        .findFirst();
  }
}
