package sh.crit.e2d.storage.file.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.common.files.SyncingOutput;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/**
 * An upload that writes to a hidden file, and renames that file to the object's name when it is
 * complete.
 */
final class FileUpload implements Upload {
  private static final Logger LOG = LoggerFactory.getLogger(FileUpload.class);

  private final FileStore store;
  private final Path root;
  private final Path target;
  private final Path part;
  private final FileChannel channel;
  private final SyncingOutput stream;
  private final Consumer<FileUpload> ended;

  private FileUpload(
      FileStore store,
      Path root,
      Path target,
      Path part,
      FileChannel channel,
      Consumer<FileUpload> ended) {
    this.store = store;
    this.root = root;
    this.target = target;
    this.part = part;
    this.channel = channel;
    this.stream = new SyncingOutput(channel);
    this.ended = ended;
  }

  static FileUpload begin(FileStore store, Path root, Path target, Consumer<FileUpload> ended)
      throws E2dException {
    Path part = AbandonedFiles.name(target, UUID.randomUUID());
    try {
      makeDirectories(root, target.getParent());
      // Create the temporary file under the store's lock. Until the file itself is locked, another
      // process could mistake it for an abandoned one and delete it.
      FileChannel channel =
          StoreLock.holding(
              root,
              () -> {
                AbandonedFiles.sweep(target.getParent());
                return AbandonedFiles.begin(root, part);
              });
      return new FileUpload(store, root, target, part, channel, ended);
    } catch (IOException e) {
      throw FileStoreErrors.of(target, e);
    }
  }

  /** Creates a directory and its parents, and syncs their directory entries to disk. */
  private static void makeDirectories(Path root, Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    Path parent = directory.getParent();
    makeDirectories(root, parent);
    Files.createDirectories(directory, Permissions.OWNER_DIRECTORY);
    GroupAccess.grant(root, directory);
    DurableFile.sync(parent);
  }

  @Override
  public OutputStream stream() {
    return stream;
  }

  @Override
  public StoredObject complete(Condition condition) throws E2dException {
    try {
      stream.settle();
      channel.force(true);
      return StoreLock.holding(root, () -> appear(condition));
    } catch (IOException e) {
      throw FileStoreErrors.of(target, e);
    } finally {
      close();
    }
  }

  private StoredObject appear(Condition condition) throws IOException, E2dException {
    if (!condition.holds(store.storedAt(target))) {
      throw failed(
          ErrorCode.PRECONDITION_FAILED, "was changed by another writer, so it was not replaced");
    }
    Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
    DurableFile.sync(target.getParent());
    store.mark();
    return store
        .storedAt(target)
        .orElseThrow(
            () -> failed(ErrorCode.STORAGE_UNUSABLE, "was deleted right after it was written"));
  }

  private E2dException failed(ErrorCode code, String why) {
    return new E2dException(code, "storage.file", target.toString(), target.toUri() + ": " + why);
  }

  @Override
  public void close() {
    ended.accept(this);
    try {
      AbandonedFiles.end(part, channel);
    } catch (IOException e) {
      LOG.warn("{}: an incomplete backup could not be deleted: {}", part, e.getMessage());
    }
  }
}
