package sh.crit.e2d.spi.storage;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A link through which an object can be read without loading the storage plugin.
 *
 * @param uri a {@code file} URI, or an HTTP URL that needs no further credentials; treat it as a
 *     secret
 * @param caCert a file of CAs to trust in addition to the system's
 */
public record ObjectLink(URI uri, Optional<Path> caCert) {

  public boolean isFile() {
    return "file".equals(uri.getScheme());
  }

  @Override
  public String toString() {
    return "a link to a stored object";
  }
}
