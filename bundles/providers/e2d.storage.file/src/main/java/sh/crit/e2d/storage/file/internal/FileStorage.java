package sh.crit.e2d.storage.file.internal;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.machine.Mounts;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.spi.storage.ObjectNames;
import sh.crit.e2d.spi.storage.ObjectUrl;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;

/**
 * Opens backup stores in local directories. The URL is that of the newest backup, as in {@code
 * file:///path/of/the/newest}.
 */
@Component(property = StorageProvider.SCHEMES_PROPERTY + "=file")
public final class FileStorage implements StorageProvider {
  private final StoreDisk disk;

  /** Used by the OSGi framework. */
  @Activate
  public FileStorage(BundleContext context) {
    this.disk = new StoreDisk(Mounts.OF_MACHINE, NodeMemory.ofNode(context::getProperty));
  }

  /**
   * Creates a provider that belongs to no node, and so does not record which disks its stores use.
   */
  public FileStorage() {
    this.disk = new StoreDisk(Mounts.OF_MACHINE, Optional.empty());
  }

  @Override
  public boolean accepts(String url) {
    return url.startsWith("file:");
  }

  @Override
  public Store open(String url) throws E2dException {
    Path path = path(url);
    Path file = url.endsWith("/") ? path.resolve(ObjectUrl.DEFAULT_NAME) : path;
    Path name = file.getFileName();
    if (name == null || path.getFileName() == null) {
      throw refused(url, "must name a file, or a directory that ends in a slash");
    }
    ObjectNames.check(name.toString());
    return new FileStore(file.getParent(), name.toString(), disk);
  }

  private static Path path(String url) throws E2dException {
    URI uri;
    try {
      uri = new URI(url);
    } catch (URISyntaxException e) {
      throw refused(url, "is not a URL (" + e.getReason() + " at character " + e.getIndex() + ")");
    }
    boolean plain = uri.getQuery() == null && uri.getFragment() == null;
    boolean here = uri.getAuthority() == null || uri.getAuthority().equals("localhost");
    if (uri.isOpaque() || !uri.getPath().startsWith("/") || !here) {
      throw refused(url, "must be file:///, followed by an absolute path of this machine");
    }
    if (!plain) {
      throw refused(url, "must not have a query or fragment; write ? as %3F and # as %23");
    }
    return Path.of(uri.getPath()).normalize();
  }

  private static E2dException refused(String url, String why) {
    return new E2dException(
        ErrorCode.BAD_CONFIGURATION, "storage.file", url, "'" + url + "' " + why);
  }
}
