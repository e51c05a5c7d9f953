package sh.crit.e2d.launcher.internal.certs;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.CertificateFiles;
import sh.crit.e2d.internal.crypto.CertificateIssuer;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.internal.files.RecoveryFiles;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;

/**
 * Provides the code for certificates and recovery bundles without an OSGi framework, by loading its
 * OSGi bundles as plain jars.
 */
public final class CryptoLibrary implements AutoCloseable {
  private static final String OPERATION = "launcher.crypto";
  private static final String JARS =
      "{e2d.crypto,e2d.recoverybundle,bcpg-,bcprov-,bcutil-,bcpkix-}*.jar";

  private final Path bundles;
  private final URLClassLoader loader;

  private CryptoLibrary(Path bundles, URLClassLoader loader) {
    this.bundles = bundles;
    this.loader = loader;
  }

  /**
   * Loads the jars.
   *
   * @throws E2dException if they cannot be read
   */
  public static CryptoLibrary open(InstallLayout layout) throws E2dException {
    Path bundles = layout.home().resolve("bundles");
    List<URL> jars = new ArrayList<>();
    try {
      for (Path jar : InstallLayout.list(bundles, JARS)) {
        jars.add(jar.toUri().toURL());
      }
    } catch (IOException e) {
      throw unusable(bundles, "cannot be listed: " + e.getMessage(), e);
    }
    ClassLoader parent = CryptoLibrary.class.getClassLoader();
    return new CryptoLibrary(bundles, new URLClassLoader(jars.toArray(URL[]::new), parent));
  }

  /** The returned service is valid until this library is closed. */
  public CertificateFiles certificates() throws E2dException {
    return ServiceLoader.load(CertificateFiles.class, loader)
        .findFirst()
        .orElseThrow(() -> unusable(bundles, "has no bundle that creates certificates", null));
  }

  /** The returned service is valid until this library is closed. */
  public CertificateIssuer issuer() throws E2dException {
    return ServiceLoader.load(CertificateIssuer.class, loader)
        .findFirst()
        .orElseThrow(() -> unusable(bundles, "has no bundle that issues certificates", null));
  }

  /** The returned service is valid until this library is closed. */
  public SnapshotCipher cipher() throws E2dException {
    return ServiceLoader.load(SnapshotCipher.class, loader)
        .findFirst()
        .orElseThrow(() -> unusable(bundles, "has no bundle that encrypts backups", null));
  }

  /** The returned service is valid until this library is closed. */
  public RecoveryFiles recovery() throws E2dException {
    return ServiceLoader.load(RecoveryFiles.class, loader)
        .findFirst()
        .orElseThrow(() -> unusable(bundles, "lacks e2d.recoverybundle; install e2d again", null));
  }

  @Override
  public void close() throws E2dException {
    try {
      loader.close();
    } catch (IOException e) {
      throw unusable(bundles, "cannot be closed: " + e.getMessage(), e);
    }
  }

  private static E2dException unusable(Path bundles, String what, Throwable cause) {
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE, OPERATION, bundles.toString(), bundles + " " + what, cause);
  }
}
