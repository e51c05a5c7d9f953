package sh.crit.e2d.shell.internal.command;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.internal.health.Judgement;
import sh.crit.e2d.internal.health.Triage;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.StoreStatus;
import sh.crit.e2d.internal.snapshot.BackupView;

/** Formats the answer of a command for {@code --output json}. */
public final class Json {
  private Json() {}

  /** Returns indented JSON without a trailing newline. */
  public static String of(Object view) {
    return ViewJson.indented(ViewJson.tree(view, Json::fields));
  }

  /**
   * Returns the JSON fields of a result record. For a backup, {@code verified} becomes a boolean,
   * and the times of the verification and the restore test get their own fields. A status gets its
   * judgement. The fields for a second store are left out if there is none.
   */
  private static Map<String, Object> fields(Record view) {
    Map<String, Object> fields = ViewJson.fields(view);
    if (view instanceof BackupView backup) {
      fields.keySet().removeAll(Set.of("drilled", "problem", "node", "diverged"));
      fields.put("verified", !backup.verified().isEmpty());
      fields.put("verifiedTime", backup.verified());
      fields.put("drilledTime", backup.drilled());
      fields.put("problem", backup.problem());
      fields.put("node", backup.node());
      fields.put("diverged", backup.diverged());
    } else if (view instanceof NodeStatusView status) {
      Judgement judgement = Triage.judge(status);
      fields.put("backups", judgement.backups());
      fields.put("rpoSeconds", judgement.rpoSeconds());
      fields.put("assessment", judgement.assessment());
      fields.put(
          "stores", status.stores().stream().map(store -> judged(store, judgement)).toList());
      fields.remove("stores", List.of());
    } else if (view.getClass().getName().startsWith("sh.crit.e2d.snapshot.")) {
      fields.remove("secondary", Optional.empty());
    }
    return fields;
  }

  private static StoreStatus judged(StoreStatus store, Judgement both) {
    Judgement its = both.stores().get(store.name());
    return store.with(its.backups(), its.rpoSeconds());
  }
}
