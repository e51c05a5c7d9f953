package sh.crit.e2d.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.SavedText;
import sh.crit.e2d.config.internal.EnvironmentReader;
import sh.crit.e2d.config.internal.model.ConfigAdminProperties;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.values.Interpreter;
import sh.crit.e2d.config.internal.values.LocalHostAddresses;
import sh.crit.e2d.config.internal.values.ProvidedTypes;
import sh.crit.e2d.config.internal.values.S3Scope;

/**
 * The settings that a command needs to read a backup store without a running node. Only the backup
 * settings of the configuration are used, because the others may refer to the files and addresses
 * of a machine that is lost.
 *
 * @param source the configuration
 * @param url overrides {@code snapshot.file}
 * @param key a CA key in PEM or a key file, which replaces the configured keys. If it is present,
 *     the backups must be encrypted
 */
public record StoreAccess(ConfigurationSource source, Optional<String> url, Optional<Path> key) {

  private static final Pattern NEEDED =
      Pattern.compile(
          "snapshot\\.(file|encryption|keyFile|s3\\..*)|tls\\.caKey|plugins\\..*|etcd\\.(binary|flags)");

  /**
   * Returns the properties for Config Admin, by PID.
   *
   * @param dataDir the directory for temporary files
   * @throws E2dException BAD_CONFIGURATION with one line for each problem
   */
  public Map<String, Map<String, Object>> properties(
      Path dataDir, Map<String, String> environment, PluginSettings plugins) throws E2dException {
    Problems problems = new Problems();
    Draft draft = new Draft();
    ConfigurationLoader.readSource(source, draft, problems);
    new EnvironmentReader(environment, draft, problems).read();
    url.or(() -> draft.scalar(Keys.SNAPSHOT_FILE).map(GivenValue.Scalar::text))
        .ifPresent(text -> S3Scope.narrow(draft, text));
    url.ifPresent(text -> set(draft, Keys.SNAPSHOT_FILE, "--url", text));
    key.ifPresent(file -> setKey(draft, file));
    draft.values().keySet().stream()
        .filter(each -> !NEEDED.matcher(each.fullName()).matches())
        .forEach(draft::remove);
    set(draft, Keys.DATA_DIR, "", dataDir.toString());
    set(draft, Keys.HOST, "", "127.0.0.1");
    set(draft, Keys.SNAPSHOT_INTERVAL, "", "0");
    ProvidedTypes any = new ProvidedTypes(Set.of(), scheme -> true, "");
    Configuration read =
        new Interpreter(draft, problems, new LocalHostAddresses(), environment, any)
            .interpretStore();
    if (!draft.has(Keys.SNAPSHOT_FILE)) {
      problems.error(
          new ValueOrigin(source.label(), 0, Keys.SNAPSHOT_FILE.fullName()),
          "is not set; specify the store with --url, or the configuration with -c");
    }
    if (!problems.errors().isEmpty()) {
      throw new LoadResult.Rejected(problems.errors(), List.of()).error();
    }
    Map<String, Map<String, Object>> all = new LinkedHashMap<>(plugins.properties(read));
    all.putAll(ConfigAdminProperties.ofStore(read));
    return all;
  }

  /** Replaces both configured keys, because their files may have been lost with their machine. */
  private static void setKey(Draft draft, Path file) {
    draft.remove(Keys.CA_KEY);
    draft.remove(Keys.SNAPSHOT_KEY_FILE);
    set(draft, isPem(file) ? Keys.CA_KEY : Keys.SNAPSHOT_KEY_FILE, "--key", file.toString());
    set(draft, Keys.SNAPSHOT_ENCRYPTION, "--key", "true");
  }

  private static boolean isPem(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] start = SavedText.withoutMark(in.readNBytes(1 << 16));
      return new String(start, StandardCharsets.ISO_8859_1).contains("-----BEGIN");
    } catch (IOException e) {
      // The check of snapshot.keyFile reports the unreadable file.
      return false;
    }
  }

  private static void set(Draft draft, Key<?> key, String flag, String text) {
    draft.set(key, new GivenValue.Scalar(text, new ValueOrigin("command line", 0, flag)));
  }
}
