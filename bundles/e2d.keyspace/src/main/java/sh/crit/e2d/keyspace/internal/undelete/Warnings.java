package sh.crit.e2d.keyspace.internal.undelete;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.text.HumanText;

/**
 * Collects an undelete plan's warnings about objects that are left out, may be deleted again, or
 * may have unwanted effects.
 */
final class Warnings {
  private static final Set<String> RULES =
      Set.of(
          "apiservices",
          "clusterrolebindings",
          "devicetaintrules",
          "limitranges",
          "mutatingadmissionpolicybindings",
          "mutatingwebhookconfigurations",
          "networkpolicies",
          "resourcequotas",
          "rolebindings",
          "validatingadmissionpolicybindings",
          "validatingwebhookconfigurations");

  private final Map<DeletionRisk, KeyTally> leftOut = new EnumMap<>(DeletionRisk.class);
  private final Map<DeletionRisk, KeyTally> doomed = new EnumMap<>(DeletionRisk.class);
  private final KeyTally rules = new KeyTally();
  private final KeyTally custom = new KeyTally();
  private final KeyTally jobs = new KeyTally();
  private final KeyTally encrypted = new KeyTally();
  private final KeyTally hiddenAddresses = new KeyTally();
  private boolean claims;

  void leaveOut(ApiObject object, DeletionRisk doom) {
    leftOut.computeIfAbsent(doom, any -> new KeyTally()).add(object.key());
  }

  /** Records the warnings for an object that will be written. */
  void add(ApiObject object, Optional<DeletionRisk> doom) {
    doom.ifPresent(why -> doomed.computeIfAbsent(why, any -> new KeyTally()).add(object.key()));
    if (RULES.contains(object.id().resource())) {
      rules.add(object.key());
    } else if (object.is("jobs") && !Workloads.isFinished(object)) {
      jobs.add(object.key());
    } else if (object.is("services") && object.isEncrypted()) {
      hiddenAddresses.add(object.key());
    } else if (object.isCustom()) {
      custom.add(object.key());
    }
    claims |= object.is("persistentvolumeclaims");
    if (object.isEncrypted()) {
      encrypted.add(object.key());
    }
  }

  List<String> leftOut() {
    List<String> lines = new ArrayList<>();
    leftOut.forEach((doom, keys) -> tell(lines, "skips ", keys, doom));
    return lines;
  }

  /** Returns the error for an undelete in which all objects are left out. */
  Optional<E2dException> refusal() {
    List<String> lines = new ArrayList<>();
    leftOut.forEach((doom, keys) -> tell(lines, "cannot restore ", keys, doom));
    return lines.stream().findFirst().map(Undeletion::refused);
  }

  void tell(List<String> lines) {
    doomed.forEach((doom, keys) -> tell(lines, "writes ", keys, doom));
    rules.addLine(lines, "previous rules apply to other objects again, from ", "");
    custom.addLine(
        lines,
        "operators will act on the previous content of ",
        ", and may change or remove what they manage");
    jobs.addLine(lines, "unfinished jobs run again, from ", "");
    hiddenAddresses.addLine(
        lines, "other objects may now use the encrypted addresses and ports of ", "");
    if (claims) {
      lines.add(
          "volume data is not restored: what Kubernetes has erased under the reclaim policy Delete is lost");
    }
    if (encrypted.count() > 0) {
      lines.add(
          "the owners of "
              + HumanText.keys(encrypted.count())
              + " cannot be read, as with encryption; such keys are restored in the order of their creation, and are garbage-collected if their owners are gone");
    }
  }

  private static void tell(List<String> lines, String verb, KeyTally keys, DeletionRisk doom) {
    keys.addLine(lines, verb, " that " + doom.reason());
    lines.add(lines.remove(lines.size() - 1) + "; " + doom.choices());
  }
}
