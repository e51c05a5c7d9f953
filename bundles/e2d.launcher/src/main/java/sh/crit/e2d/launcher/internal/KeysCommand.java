package sh.crit.e2d.launcher.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.BackupKeyFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.common.text.ShellQuoting;
import sh.crit.e2d.internal.crypto.BackupKey;
import sh.crit.e2d.launcher.internal.certs.CryptoLibrary;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;

/** {@code keys generate}: writes a new file for {@code snapshot.keyFile}. */
@CommandSpec(
    name = "keys generate",
    summary = "writes a new backup key to a file for snapshot.keyFile; never overwrites a file",
    section = Section.BACKUPS,
    arguments = "FILE",
    flags = "--keep FILE: for a rotation: the current key file, whose keys follow the new one")
record KeysCommand(OfflineContext context) implements OfflineCommand {
  /**
   * The result of the command.
   *
   * @param keyId the ID of the new key
   * @param keptKeyIds the IDs of the keys that follow it
   */
  private record Generated(String file, String keyId, List<String> keptKeyIds) {}

  @Override
  public int run(Call call) throws E2dException {
    Path file = context.process().resolve(call.argument());
    List<byte[]> keys = new ArrayList<>(List.of(BackupKeyFile.generate()));
    if (call.has("--keep")) {
      keys.addAll(read(context.process().resolve(call.value("--keep"))));
    }
    List<String> ids;
    try (CryptoLibrary library = CryptoLibrary.open(context.process().layout())) {
      ids = keys.stream().map(library.cipher()::keyOf).map(BackupKey::id).toList();
    }
    write(file, keys);
    Generated made = new Generated(file.toString(), ids.getFirst(), ids.subList(1, ids.size()));
    StringBuilder text = new StringBuilder("made " + file + " with the key " + made.keyId() + "\n");
    made.keptKeyIds().forEach(id -> text.append("kept the key " + id + "\n"));
    context.answer(call, made, text.toString());
    if (!call.json()) {
      context.say(
          "keep a copy away from the nodes and the backups, which are unreadable without it");
    }
    return OfflineContext.SUCCESS;
  }

  private static List<byte[]> read(Path file) throws E2dException {
    try {
      return BackupKeyFile.read(file);
    } catch (IOException e) {
      throw new E2dException(ErrorCode.BAD_USAGE, "cli.keys", "--keep", e.getMessage(), e);
    }
  }

  /** Creates the file. As root, gives it the owner of its directory, so that e2d can read it. */
  private static void write(Path file, List<byte[]> keys) throws E2dException {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "cli.keys",
          file.toString(),
          file
              + " exists, and is not overwritten; to rotate its key, specify a new file and --keep "
              + ShellQuoting.word(file.toString()));
    }
    try {
      Path directory =
          Files.createDirectories(file.getParent(), Permissions.OWNER_DIRECTORY).toRealPath();
      try (NewFiles files = new NewFiles(List.of(directory))) {
        files.file(
            directory.resolve(file.getFileName()),
            BackupKeyFile.format(keys).getBytes(US_ASCII),
            false);
        files.keep();
      }
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "cli.keys",
          file.toString(),
          file + " cannot be written: " + FileErrors.reason(e),
          e);
    }
  }
}
