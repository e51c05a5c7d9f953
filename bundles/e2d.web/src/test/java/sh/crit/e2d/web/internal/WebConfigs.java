package sh.crit.e2d.web.internal;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.internal.crypto.ClusterKeys;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.web.internal.monitor.Sources;

/** Starts the service as Config Admin would. */
final class WebConfigs {
  private WebConfigs() {}

  /**
   * @param properties those that differ from the defaults
   */
  static WebService start(
      Map<String, Object> properties, Path dataDir, Sources sources, Optional<ClusterKeys> keys)
      throws IOException {
    Object config =
        Proxy.newProxyInstance(
            WebConfig.class.getClassLoader(),
            new Class<?>[] {WebConfig.class},
            (proxy, method, arguments) ->
                properties.getOrDefault(method.getName(), method.getDefaultValue()));
    NodeFiles files = new NodeFiles(dataDir);
    Files.createDirectories(files.home());
    return new WebService((WebConfig) config, files, "1.2.3", sources, () -> keys);
  }
}
