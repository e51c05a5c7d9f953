package sh.crit.e2d.etcd.client.internal;

import io.etcd.jetcd.api.StatusResponse;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The last status of each member, so that monitoring need not request it again. Thread-safe. */
final class LastStatuses {
  /**
   * The maximum number of statuses: more than a cluster has members, to allow for replaced members.
   */
  private static final int KEPT = 32;

  private final Map<String, StatusResponse> byUrl = new LinkedHashMap<>();

  synchronized void answered(String url, StatusResponse status) {
    byUrl.remove(url);
    byUrl.put(url, status);
    if (byUrl.size() > KEPT) {
      byUrl.remove(byUrl.keySet().iterator().next());
    }
  }

  synchronized void failed(String url) {
    byUrl.remove(url);
  }

  synchronized Optional<StatusResponse> of(String url) {
    return Optional.ofNullable(byUrl.get(url));
  }
}
