package sh.crit.e2d.config.internal.values;

import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;

/** Reports configuration keys that are set without another key that they require. */
final class RequiredKeys {
  private final ValueParser values;

  RequiredKeys(ValueParser values) {
    this.values = values;
  }

  void check() {
    uselessWithout(Keys.BUNDLE_URL, Keys.SNAPSHOT_FILE);
    uselessWithout(Keys.BUNDLE_INTERVAL, Keys.BUNDLE_URL);
    uselessWithout(Keys.BUNDLE_KEEP, Keys.BUNDLE_URL);
    if (values.given(Keys.MAINTENANCE_WINDOW) && !values.get(Keys.ETCD_DEFRAGMENT)) {
      values.warn(
          Keys.MAINTENANCE_WINDOW,
          "has no effect while etcd.defragment is false; remove one of the two");
    }
    needs(Keys.SERVER_CERT, Keys.SERVER_KEY, "the key of this certificate");
    needs(Keys.SERVER_KEY, Keys.SERVER_CERT, "the certificate of this key");
    needs(Keys.PEER_CERT, Keys.PEER_KEY, "the key of this certificate");
    needs(Keys.PEER_KEY, Keys.PEER_CERT, "the certificate of this key");
    needs(Keys.PEER_CA_CERT, Keys.PEER_CERT, "a certificate from this CA");
    needs(Keys.CA_KEY, Keys.CA_CERT, "the certificate of this key");
    needs(Keys.SERVER_CERT, Keys.CA_CERT, "the CA that signed this certificate");
    needs(Keys.PEER_CERT, Keys.CA_CERT, "the CA that signed this certificate");
    needs(Keys.COMPANION_CERT, Keys.COMPANION_KEY, "the key of this certificate");
    needs(Keys.COMPANION_KEY, Keys.COMPANION_CERT, "the certificate of this key");
    needs(Keys.ETCD_USER, Keys.ETCD_PASSWORD, "the password of this user");
    needs(Keys.ETCD_PASSWORD, Keys.ETCD_USER, "the user of this password");
    if (values.given(Keys.ROOT_PASSWORD_FILE) && values.given(Keys.ETCD_USER)) {
      values.refuse(
          Keys.ROOT_PASSWORD_FILE,
          "lets the node log in as root; remove etcd.user and etcd.password");
    }
    needs(
        Keys.BUNDLE_URL, Keys.BUNDLE_PASSPHRASE_FILE, "a file with the passphrase of the bundles");
  }

  private void uselessWithout(Key<?> key, Key<?> other) {
    if (values.given(key) && !values.given(other)) {
      values.warn(key, "has no effect without " + other.fullName() + "; set that");
    }
  }

  private void needs(Key<?> has, Key<?> wants, String file) {
    if (values.given(has) && !values.given(wants)) {
      String name = values.problems().nameOf(wants);
      values.refuse(has, "is set without " + name + "; set " + name + " to " + file);
    }
  }
}
