package sh.crit.e2d.shell.internal.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.node.NodeStatusView.BackupHealth;
import sh.crit.e2d.internal.node.NodeStatusView.Report;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.internal.snapshot.RestoreView.Phase;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.shell.internal.FakeSnapshots;
import sh.crit.e2d.shell.internal.SampleViews;
import sh.crit.e2d.shell.internal.command.Json;
import sh.crit.e2d.snapshot.internal.command.BackupText;

class JsonTest {
  private static final BackupView SEALED = FakeSnapshots.SEALED;
  private static final BackupView OLD = FakeSnapshots.OLD;

  @Test
  void statusHasAllFieldsInOrder() throws IOException {
    assertEquals(
        golden("status.json"),
        Json.of(
                SampleViews.running()
                    .with(
                        BackupHealth.OK,
                        Optional.of(8L),
                        List.of(new Report("beta", "disk-filling")))
                    .withHealthProblems(List.of(SampleViews.SLOW))
                    .withRestores(
                        List.of(
                            new RestoreView(
                                "b1@9", "", Phase.APPLYING, 40, 75, 30, 10, "75 % done")))
                    .with(
                        Optional.of(
                            new StandbyView(
                                StandbyView.Role.STANDBY,
                                "s3://east/etcd",
                                7,
                                2,
                                1.5,
                                "standby of s3://east/etcd",
                                "",
                                false))))
            + "\n");
  }

  @Test
  void membersAreAList() throws IOException {
    assertEquals(
        golden("members.json"), Json.of(List.of(SampleViews.LEADER, SampleViews.UNSTARTED)) + "\n");
  }

  @Test
  void formatsPlanExplainAndHealth() throws IOException {
    assertEquals(golden("plan.json"), Json.of(SampleViews.plan()) + "\n");
    assertEquals(golden("explain.json"), Json.of(List.of(SampleViews.decision(7, "done"))) + "\n");
    assertEquals(golden("health.json"), Json.of(SampleViews.health(false)) + "\n");
    assertEquals(golden("discover.json"), Json.of(SampleViews.discovery("")) + "\n");
  }

  @Test
  void pluginsAreAList() throws IOException {
    assertEquals(golden("plugins.json"), Json.of(SampleViews.plugins()) + "\n");
  }

  @Test
  void formatsOrders() throws IOException {
    assertEquals(golden("order.json"), Json.of(SampleViews.planned("remove beta")) + "\n");
    String done = Json.of(SampleViews.done("remove beta"));
    assertTrue(done.contains("\"done\": true,\n  \"planId\": \"\""), done);
  }

  @Test
  void formatsBackups() throws IOException {
    assertEquals(golden("backups.json"), Json.of(List.of(SEALED, OLD)) + "\n");
    assertEquals(golden("drill.json"), Json.of(SampleViews.testRestored()) + "\n");
    assertEquals(
        golden("snapshot-status.json"),
        Json.of(
                BackupText.State.of(
                    new FakeSnapshots().state, FakeSnapshots.OUTLOOK, "", Optional.empty()))
            + "\n");
    assertEquals(golden("prune.json"), Json.of(new BackupText.Pruned(true, List.of(OLD))) + "\n");
    assertEquals(golden("restore.json"), Json.of(new BackupText.Unpacked("/var/new", OLD)) + "\n");
  }

  @Test
  void nodeWithoutBackupsHasNull() {
    String json =
        Json.of(
            new BackupText.State(
                "s3://bucket/etcd",
                Optional.empty(),
                "no way",
                "",
                "",
                Optional.empty(),
                Optional.empty(),
                "",
                Optional.empty()));
    assertTrue(json.contains("\"newest\": null,\n  \"problem\": \"no way\""), json);
  }

  @Test
  void absentSnapshotIsNull() {
    String json = Json.of(SampleViews.waiting());
    assertTrue(json.contains("\"lastSnapshot\": null"), json);
    assertTrue(json.contains("\"members\": []"), json);
    assertTrue(json.contains("\"state\": \"waiting\""), json);
  }

  @Test
  void formatsWhatAPluginMayReturn() {
    record Rack(Path file, Map<String, Integer> slots, String owner) {}

    assertEquals(
        "{'file':'/a','slots':{'b':1},'owner':null}",
        Json.of(new Rack(Path.of("/a"), Map.of("b", 1), null))
            .replaceAll("\\s", "")
            .replace('"', '\''));
  }

  private static String golden(String name) throws IOException {
    try (InputStream in = JsonTest.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
