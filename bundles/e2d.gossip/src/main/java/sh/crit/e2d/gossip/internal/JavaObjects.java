package sh.crit.e2d.gossip.internal;

import java.lang.invoke.MethodHandles;
import org.jgroups.Global;
import org.jgroups.util.ObjectInputStreamWithClassloader;

/**
 * Serialized Java objects, which JGroups reads from every message that has one, before anybody asks
 * for it. Gossip that is not secured takes messages from strangers, and reading an object can run
 * code. No message of e2d has one.
 */
final class JavaObjects {
  private JavaObjects() {}

  /**
   * Makes JGroups refuse them. It reads the property once, so it is set for that moment only: other
   * bundles may have a JGroups of their own.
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
