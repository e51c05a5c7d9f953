package sh.crit.e2d.common.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** File modes that give access only to the owner. */
public final class Permissions {
  public static final FileAttribute<Set<PosixFilePermission>> OWNER_DIRECTORY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
  public static final FileAttribute<Set<PosixFilePermission>> OWNER_FILE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private static final int SET_GROUP_ID = 02000;
  private static final int GROUP = 070;
  private static final int OTHERS = 07;

  private Permissions() {}

  /**
   * Whether users other than the owner can access a directory. Group access is ignored if the
   * directory has the setgid bit, because Kubernetes sets that bit and the group access for a pod's
   * {@code fsGroup} at every start of the pod.
   */
  public static boolean isOpen(Path directory) throws IOException {
    int mode = (Integer) Files.getAttribute(directory, "unix:mode");
    return (mode & ((mode & SET_GROUP_ID) == 0 ? GROUP | OTHERS : OTHERS)) != 0;
  }
}
