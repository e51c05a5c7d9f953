package sh.crit.e2d.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.internal.command.ConfigCommand;
import sh.crit.e2d.config.internal.edit.DocumentEditor;
import sh.crit.e2d.config.internal.edit.EditRequest;
import sh.crit.e2d.config.internal.edit.FileContent;
import sh.crit.e2d.config.internal.edit.Refusals;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.config.internal.machine.OtherWriters;
import sh.crit.e2d.config.internal.model.Discloser;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.TextLayout;

/**
 * Writes the changes of {@code config set} and {@code config unset} to the configuration file. It
 * uses the permissions of the user who runs the command, which the node may lack. The node only
 * proposes which keys to change. This class decides whether to trust the proposal, and applies it
 * only to the file that the user's command has selected.
 */
public final class ConfigurationFile implements Call.Editor {
  /**
   * The configuration keys through which the node could make the user's later commands run a
   * program or use a file of the node's choice.
   */
  private static final Pattern NAMES_FILES =
      Pattern.compile(
          "dataDir|tls\\.(.*(Cert|Key)|clients)|etcd\\.(binary|flags|rootPasswordFile)|companion\\..*"
              + "|alerts\\.command|bundle\\.passphraseFile|plugins\\.signers|snapshot\\.keyFile");

  private final ConfigurationSource source;
  private final Map<String, String> environment;
  private final Predicate<List<SettingChange>> believed;

  private ConfigurationFile(
      ConfigurationSource source,
      Map<String, String> environment,
      Predicate<List<SettingChange>> believed) {
    this.source = source;
    this.environment = environment;
    this.believed = believed;
  }

  /** Returns an editor that makes only the changes that the user has asked for in this call. */
  public static ConfigurationFile forCall(
      ConfigurationSource source, Map<String, String> environment, Call call) throws E2dException {
    return new ConfigurationFile(source, environment, ConfigCommand.changes(call)::equals);
  }

  /**
   * Returns an editor that accepts any change. It is meant for the shell of a node that has this
   * user's permissions anyway.
   */
  public static ConfigurationFile forOwnNode(
      ConfigurationSource source, Map<String, String> environment) {
    return new ConfigurationFile(source, environment, changes -> true);
  }

  /**
   * Returns an editor for the shell of another user's node. It makes only the changes that the user
   * has typed or confirmed.
   *
   * @param confirms asks the user a question, and returns whether the user agrees
   */
  public static ConfigurationFile forShell(
      ConfigurationSource source,
      Map<String, String> environment,
      TypedChanges typed,
      Predicate<String> confirms) {
    return new ConfigurationFile(
        source,
        environment,
        changes ->
            typed.take(changes)
                || (changes.stream().allMatch(ConfigurationFile::isHarmless)
                    && confirms.test(question(source, changes))));
  }

  private static String question(ConfigurationSource source, List<SettingChange> changes) {
    return TextLayout.clean(
        changes.stream()
            .map(change ->
                change
                    .text()
                    .map(text -> "set " + change + " to " + text)
                    .orElse("unset " + change))
            .collect(Collectors.joining(", ", "In " + source.label() + ", ", "?")));
  }

  private static boolean isHarmless(SettingChange change) {
    if (change.key().equals(Keys.ETCD_FLAGS) && !change.entry().isEmpty()) {
      return change.entry().matches("[\\w-]+")
          && change.text().map(value -> Discloser.isPlainFlag(change.entry(), value)).orElse(true);
    }
    return !NAMES_FILES.matcher(change.key().fullName()).matches();
  }

  @Override
  public synchronized void apply(List<String> words) throws E2dException {
    EditRequest request = EditRequest.of(words);
    Path file = chosen(request);
    if (!believed.test(request.changes())) {
      String names =
          request.changes().stream().map(SettingChange::name).collect(Collectors.joining(", "));
      throw Refusals.refused(
          "the node has asked for a change of "
              + MessageText.printable(names)
              + " that you have neither typed in full nor confirmed; make it with e2d config outside of this shell");
    }
    FileContent content = FileContent.read(file);
    try {
      if (!content.digest().equals(request.digest())
          || !content.replace(new DocumentEditor(file).edit(content.text(), request.changes()))) {
        throw new E2dException(
            ErrorCode.PRECONDITION_FAILED,
            "config.change",
            file.toString(),
            file
                + " was changed by somebody else just now, and is left as it is; run the command again");
      }
    } catch (IOException e) {
      throw Refusals.unwritable(file, e, request.changes(), environment);
    }
  }

  private Path chosen(EditRequest request) throws E2dException {
    if (!(source instanceof ConfigurationSource.File own) || !own.is(request.file())) {
      String theirs = MessageText.printable(request.file().toString());
      throw Refusals.refused("the node reads " + theirs + "; specify that file with -c");
    }
    Path file = own.path();
    Optional<Path> open = OtherWriters.of(file);
    try {
      if (open.isPresent()
          && !file.toRealPath().equals(file.toAbsolutePath().normalize())
          && Files.getAttribute(file, "unix:uid").equals(0)) {
        throw Refusals.refused(
            file
                + " leads through a link to a file of root, and another user can change "
                + open.get()
                + "; specify the file itself with -c");
      }
    } catch (IOException e) {
      throw Refusals.unwritable(file, e, request.changes(), environment);
    }
    return file;
  }
}
