package sh.crit.e2d.snapshot.internal.rescue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.snapshot.internal.catalog.SmallObjects;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.OldVersions;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoreDiagnostics;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Tests an object store's writes, conditional writes and paged listings. It uses three small
 * objects, which {@link #close} deletes.
 */
final class ServerProbe implements AutoCloseable {
  private static final String OPERATION = "snapshot.check";
  private static final String CONDITIONS = "conditions";
  private static final String PAGING = "paging";
  private static final String CONTENT = "written by e2d doctor\n";
  private static final int PAGE_SIZE = 2;

  private final Store store;
  private final String prefix;
  private final List<StoredObject> objects = new ArrayList<>();

  ServerProbe(Store store, int random) {
    this.store = store;
    this.prefix = "%s.check-%08x-".formatted(store.newest(), random);
  }

  void writeAndRead() throws E2dException {
    for (int i = 0; i <= PAGE_SIZE; i++) {
      objects.add(write(prefix + i, CONTENT, Condition.ABSENT));
    }
    if (!SmallObjects.read(store, prefix + 0).equals(CONTENT)) {
      throw Failures.about(
          ErrorCode.STORAGE_UNUSABLE,
          OPERATION,
          store.url(prefix + 0),
          "the store returns different bytes than were written");
    }
  }

  void checkConditions(CheckFindings findings) throws E2dException {
    String name = objects.get(0).name();
    Condition firstVersion = Condition.unchanged(objects.get(0));
    if (!tryReplace(name, firstVersion)) {
      findings.add(
          CONDITIONS,
          Result.FAILED,
          "the server rejects a conditional write that must succeed",
          "use another store, or try a bucket without versioning");
      return;
    }
    List<String> ignored = new ArrayList<>();
    if (tryReplace(name, Condition.ABSENT) || tryReplace(name, firstVersion)) {
      ignored.add("conditions");
    } else if (store.diagnostics().isPresent()) {
      ignored.addAll(store.diagnostics().get().tryFalseConditions(name));
    }
    if (ignored.isEmpty()) {
      findings.pass(CONDITIONS, "the server enforces conditional writes");
    } else {
      findings.add(
          CONDITIONS,
          Result.WARNING,
          "the server does not enforce %s on writes, so the store cannot always prevent a split brain"
              .formatted(String.join(" and ", ignored)),
          "never start two clusters with this URL at the same time");
    }
  }

  private boolean tryReplace(String name, Condition condition) throws E2dException {
    try {
      write(name, "replaced by e2d doctor\n", condition);
      return true;
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.PRECONDITION_FAILED);
      return false;
    }
  }

  void checkPaging(StoreDiagnostics diagnostics, CheckFindings findings) {
    try {
      if (store.list(prefix).size() < objects.size()) {
        findings.add(
            PAGING,
            Result.UNCHECKED,
            "the server does not list new objects yet",
            "run the check again");
      } else if (diagnostics.listInPages(prefix, PAGE_SIZE).size() < objects.size()) {
        findings.add(
            PAGING,
            Result.FAILED,
            "the server silently truncates listings, so a restore can miss the newest data",
            "update the server or its proxy, or use another store");
      } else {
        findings.pass(PAGING, "a listing in small pages is complete");
      }
    } catch (E2dException e) {
      findings.addError(PAGING, Result.FAILED, e.getMessage());
    }
  }

  /** Tests whether this node may delete object versions, by trying it on the last test object. */
  OldVersions.Erasure erase(OldVersions versions) throws E2dException {
    StoredObject last = objects.get(PAGE_SIZE);
    OldVersions.Erasure erasure = versions.erase(last.name());
    if (erasure == OldVersions.Erasure.ERASED) {
      objects.remove(last);
    }
    return erasure;
  }

  private StoredObject write(String name, String text, Condition condition) throws E2dException {
    return SmallObjects.write(
        OPERATION, store, name, text.getBytes(StandardCharsets.UTF_8), condition);
  }

  @Override
  public void close() throws E2dException {
    for (StoredObject object : objects) {
      store.delete(object.name());
    }
  }
}
