package sh.crit.e2d.gossip.internal;

import java.lang.invoke.MethodHandles;
import org.jgroups.Global;
import org.jgroups.util.ObjectInputStreamWithClassloader;

/**
 * Stops JGroups from deserializing Java objects, which it would do for every message that contains
 * one, even if nothing reads the object. Unsecured gossip accepts messages from anybody, and
 * deserializing an object can run code. e2d never sends serialized objects.
 */
final class JavaObjects {
  private JavaObjects() {}

  /**
   * Makes JGroups refuse serialized objects. JGroups reads its filter from a system property once,
   * when a class is initialized. The property is set only during that initialization, because other
   * OSGi bundles may have their own copy of JGroups.
   */
  static void refuse() {
    String previous = System.getProperty(Global.DESERIALIZATION_FILTER);
    System.setProperty(Global.DESERIALIZATION_FILTER, "!*");
    try {
      MethodHandles.lookup().ensureInitialized(ObjectInputStreamWithClassloader.class);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("the class is public", e);
    } finally {
      if (previous == null) {
        System.clearProperty(Global.DESERIALIZATION_FILTER);
      } else {
        System.setProperty(Global.DESERIALIZATION_FILTER, previous);
      }
    }
  }
}
