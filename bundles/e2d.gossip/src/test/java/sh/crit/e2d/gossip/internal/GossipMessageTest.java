package sh.crit.e2d.gossip.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.MachineInfo;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.OwnerInfo;
import sh.crit.e2d.internal.cluster.RecoveryBallot;
import sh.crit.e2d.internal.cluster.RestoreTerms;

class GossipMessageTest {
  private static final NodeInfo FULL =
      new NodeInfo(
          "a",
          "4711",
          "https://10.0.2.15:2380",
          "https://10.0.2.15:2379",
          new HostPort("fe80::1", 7980),
          3,
          "token",
          NodeStatus.RUNNING,
          "Grüße & <Zeichen>",
          true,
          new DataDescriptor(
              DataDescriptor.State.INTACT,
              0xcdf818194e3a8c32L,
              Long.MAX_VALUE,
              "a",
              7,
              6,
              Long.MIN_VALUE,
              9_007_199_254_740_993L,
              List.of(new Member(-1, "a", List.of("https://10.0.2.15:2380"), List.of("u"), false)),
              ""),
          new BootstrapRecord(
              List.of(
                  new Ballot(
                      2,
                      "t",
                      List.of(new Ballot.InitialMember("a", "u")),
                      "b0",
                      0,
                      0,
                      RestoreTerms.NONE)),
              true),
          Optional.of(new RecoveryBallot(3, "p", "a", "u", -1, 6, Long.MAX_VALUE, "b1")),
          List.of(),
          Optional.of(Stance.PAUSED),
          Optional.of(
              new InPlaceRestoreRecord(
                  "m", "https://10.0.2.15:2380", -1, List.of("u"), "b1@7", true)),
          0xcdf818194e3a8c32L,
          Optional.of(
              BackupState.holds(
                  new BackupState.Offer(
                      "b8", 7, -1, 6, Long.MAX_VALUE, 1_766_000_000_000L, true, 0))),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  @Test
  void aChoiceIsSentOnlyIfThereIsOne() throws IOException {
    String plain = text(GossipMessage.of(5, FULL));
    BackupState.Choice choice =
        new BackupState.Choice(
            FULL.backup().orElseThrow().newest().orElseThrow(), "why", true, false);
    String asked =
        plain.replace("\"rejected\":[]", "\"rejected\":[],\"choice\":" + new Gson().toJson(choice));

    assertEquals(-1, plain.indexOf("choice"));
    assertEquals(Optional.of(choice), decode(asked).node().backup().orElseThrow().choice());
    assertEquals(asked, text(decode(asked)));
  }

  @Test
  void measurementsOfALaterVersionAreUnknownAndTheRestIsRead() throws IOException {
    String known = new Gson().toJson(Measurements.NONE);
    String later =
        known.replace("\"links\":[]", "\"links\":[{\"peerUrl\":\"u\",\"unreachable\":[\"WEB\"]}]");
    String text =
        text(GossipMessage.of(5, FULL))
            .replace("\"letGoBy\"", "\"vitals\":" + known + ",\"letGoBy\"");

    assertEquals(Optional.of(Measurements.NONE), decode(text).node().vitals());
    assertEquals(FULL, decode(text.replace(known, later)).node());
  }

  @Test
  void aMissingRecoveryIsEmpty() throws IOException {
    String previous = text(GossipMessage.of(5, FULL)).replaceAll(",\"recovery\":\\{[^}]*}", "");

    assertEquals(Optional.empty(), decode(previous).node().recovery());
  }

  @Test
  void aMissingInPlaceRestoreIsEmpty() throws IOException {
    String previous = text(GossipMessage.of(5, FULL)).replaceAll(",\"rewind\":\\{[^}]*}", "");
    assertFalse(previous.contains("b1@7"), previous);

    assertEquals(Optional.empty(), decode(previous).node().rewind());
  }

  @Test
  void aMissingLetGoByMeansNotRemoved() throws IOException {
    String text = text(GossipMessage.of(5, FULL));
    String field = ",\"letGoBy\":" + 0xcdf818194e3a8c32L;
    assertTrue(text.contains(field), text);
    assertEquals(0xcdf818194e3a8c32L, decode(text).node().letGoBy());

    assertEquals(0, decode(text.replace(field, "")).node().letGoBy());
  }

  @Test
  void withoutBackupItIsNotKnown() throws IOException {
    String text = text(GossipMessage.of(5, FULL));
    String field = text.substring(text.indexOf(",\"backup\":{\"kind\""), text.lastIndexOf("}}"));

    assertEquals(Optional.empty(), decode(text.replace(field, "")).node().backup());
  }

  @ParameterizedTest
  @CsvSource({"HOLDS, LEASED", "'\"kind\":\"HOLDS\",', ''"})
  void anUnknownOrMissingKindOfBackupIsUnknown(String what, String by) throws IOException {
    String text = text(GossipMessage.of(5, FULL));
    assertTrue(text.contains(what), text);

    assertTrue(decode(text.replace(what, by)).node().backup().orElseThrow().isUnknown());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ",\"stance\":\"DRAINED\"", ",\"stance\":null"})
  void aMissingOrUnknownStanceIsNotKnown(String field) throws IOException {
    String text = text(GossipMessage.of(5, FULL));
    assertTrue(text.contains(",\"stance\":\"PAUSED\""), text);

    NodeInfo read = decode(text.replace(",\"stance\":\"PAUSED\"", field)).node();

    assertEquals(Optional.empty(), read.stance());
    assertEquals(FULL.name(), read.name());
  }

  /** It could forge a line of a log, or steer a terminal. */
  @Test
  void unprintableTextOfAPeerIsReplaced() throws IOException {
    String text = text(GossipMessage.of(5, FULL)).replace("Grüße", "\\n\\u001b[2J\\u202eGrüße");

    assertEquals("??[2J?Grüße & <Zeichen>", decode(text).node().reason());
  }

  @Test
  void readsWhatItWrites() throws IOException {
    GossipMessage written = GossipMessage.of(Long.MIN_VALUE, FULL);

    assertEquals(written, decode(text(written)));
  }

  @Test
  void ignoresFieldsOfLaterVersions() throws IOException {
    String later =
        text(GossipMessage.of(5, FULL))
            .replace("\"schema\":2", "\"schema\":3,\"more\":{\"x\":[1,null]}")
            .replace("\"name\":\"a\",\"instance\"", "\"zone\":\"eu\",\"name\":\"a\",\"instance\"");

    GossipMessage read = decode(later);

    assertEquals(3, read.schema());
    assertEquals(FULL, read.node());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"schema\":2                | \"schema\":0       | schema",
        "\"schema\":2,               | ''                 | schema",
        "\"status\":\"RUNNING\"      | \"status\":\"ODD\" | node.status is missing or unknown",
        "\"instance\":\"4711\"       | \"instance\":\"\"  | no sender",
        "\"instance\":\"4711\",      | ''                 | node.instance is missing",
        "\"port\":7980               | \"port\":0         | cannot be read",
        "\"votes\":[{                | \"votes\":[null,{  | cannot be read",
        "\"requiredClusterSize\":3   | \"requiredClusterSize\":[] | cannot be read",
        "\"committed\":true          | \"committed\":true} | cannot be read",
      })
  void rejectsIncompleteMessages(String what, String by, String why) {
    String text = text(GossipMessage.of(5, FULL));
    assertTrue(text.contains(what), text);

    IOException error = assertThrows(IOException.class, () -> decode(text.replace(what, by)));

    assertTrue(error.getMessage().contains(why), error.getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "null", "{}", "[]", "{", "\u0000\u0001", "{\"schema\":1}", "7"})
  void rejectsWhatIsNoMessage(String text) {
    assertThrows(IOException.class, () -> decode(text));
  }

  @Test
  void rejectsMessagesThatAreTooLargeOrTooDeep() {
    assertThrows(IOException.class, () -> decode(" ".repeat(GossipMessage.MAX_BYTES + 1)));
    assertThrows(IOException.class, () -> decode("{\"schema\":1,\"x\":" + "[".repeat(100_000)));
  }

  private static String text(GossipMessage message) {
    return new String(message.encode(), StandardCharsets.UTF_8);
  }

  private static GossipMessage decode(String text) throws IOException {
    byte[] bytes = ("__" + text).getBytes(StandardCharsets.UTF_8);
    return GossipMessage.decode(bytes, 2, bytes.length - 2);
  }

  @Test
  void anOwnerStateOfALaterVersionIsNone() throws IOException {
    OwnerInfo sent = new OwnerInfo("a:2380", "f", OwnerInfo.State.COPY, "", "", "");
    String text =
        text(GossipMessage.of(5, FULL))
            .replace("\"letGoBy\"", "\"owner\":" + new Gson().toJson(sent) + ",\"letGoBy\"");

    assertEquals(Optional.of(sent), decode(text(decode(text))).node().owner());
    assertEquals(
        OwnerInfo.State.NONE,
        decode(text.replace("COPY", "LATER")).node().owner().orElseThrow().state());
  }

  @Test
  void aNodeThatDoesNotReportKeepVolumesMayKeepItsVolume() throws IOException {
    MachineInfo sent = new MachineInfo("i-1", "a", MachineInfo.Tenure.STAYING, List.of(), true);
    String text =
        text(GossipMessage.of(5, FULL))
            .replace("\"letGoBy\"", "\"machine\":" + new Gson().toJson(sent) + ",\"letGoBy\"");
    String earlier = text.replace(",\"losesVolume\":true", "");

    assertEquals(Optional.of(sent), decode(text(decode(text))).node().machine());
    assertFalse(decode(earlier).node().machine().orElseThrow().losesVolume());
  }
}
