package sh.crit.e2d.snapshot.internal.rescue;

import java.util.ArrayList;
import java.util.List;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;

/** Collects the findings of one node's check of its backup store. */
final class CheckFindings {
  private final String node;
  private final List<Finding> findings = new ArrayList<>();

  CheckFindings(String node) {
    this.node = node;
  }

  void pass(String check, String detail) {
    add(check, Result.PASSED, detail, "");
  }

  void add(String check, Result result, String detail, String remedy) {
    add(new Finding(node, check, result, detail, remedy));
  }

  void add(Finding finding) {
    findings.add(finding);
  }

  /** Adds a finding from a store's error message. Any text after a semicolon is the remedy. */
  void addError(String check, Result result, String message) {
    String[] parts = message.split("; ", 2);
    add(
        check,
        result,
        parts[0],
        parts.length > 1 ? parts[1] : "check the store, the network and the proxy");
  }

  List<Finding> all() {
    return List.copyOf(findings);
  }
}
