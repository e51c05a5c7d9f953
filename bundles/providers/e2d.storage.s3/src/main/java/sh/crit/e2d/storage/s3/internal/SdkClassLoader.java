package sh.crit.e2d.storage.s3.internal;

import java.util.function.Supplier;

/**
 * Runs SDK calls with this bundle's class loader. The SDK finds its own classes through the
 * thread's context class loader, which is the wrong one in an OSGi framework.
 */
final class SdkClassLoader {
  private SdkClassLoader() {}

  static <T> T with(Supplier<T> action) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(SdkClassLoader.class.getClassLoader());
    try {
      return action.get();
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
