package sh.crit.e2d.gossip.internal;

import java.lang.invoke.MethodHandles;
import org.jgroups.Global;
import org.jgroups.util.ObjectInputStreamWithClassloader;

/**
 * Blocks serialized Java objects, which JGroups deserializes from every message that has one, even
 * if nobody asks for it. Unsecured gossip accepts messages from anybody, and deserializing an
 * object can run code. No message of e2d contains one.
 */
final class JavaObjects {
  private JavaObjects() {}

  /**
   * Makes JGroups refuse serialized objects. JGroups reads its filter from a system property, and
   * does so only once. This method sets the property only for that moment, because other bundles
   * may have their own JGroups.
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
