package sh.crit.e2d.cloud.openstack.internal;

import java.util.List;
import java.util.Map;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.http.Reply;
import sh.crit.e2d.spi.storage.StoreDiagnostics;

/** Tests the paging and the conditional writes of a Swift server. */
record SwiftDiagnostics(SwiftStore store) implements StoreDiagnostics {
  @Override
  public List<String> listInPages(String prefix, int pageSize) throws E2dException {
    return store.search(store.place().folder() + prefix, pageSize).stream()
        .flatMap(object -> store.place().name(object.name()).stream())
        .toList();
  }

  /**
   * Returns the conditional headers that the server does not enforce for writes. If-Match is always
   * among them, because the Swift API has no If-Match for writes; e2d never sends it.
   */
  @Override
  public List<String> tryFalseConditions(String name) throws E2dException {
    String key = store.place().key(name);
    Reply reply = store.put(key, "", new byte[1], Map.of("If-None-Match", "*"));
    if (!reply.ok() && reply.status() != 412) {
      throw store.refusal(key, reply);
    }
    return reply.ok() ? List.of("If-None-Match", "If-Match") : List.of("If-Match");
  }
}
