package sh.crit.e2d.launcher.internal.node;

import com.google.gson.JsonArray;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;

/** Creates a status in the format of {@code e2d status -o json}. */
final class StatusJson {
  private StatusJson() {}

  /** Returns a status in which all values are empty or unknown. The caller adds the state. */
  static JsonObject blank() {
    JsonObject status = new JsonObject();
    for (String unknown :
        "node reason clusterId leader etcdVersion peerUrl clientUrl gossip".split(" ", -1)) {
      status.addProperty(unknown, "");
    }
    String lists =
        "members present paused certificates waitingFor warnings alarms ailments restores"
            + " codedWaits codedWarnings reports";
    for (String empty : lists.split(" ", -1)) {
      status.add(empty, new JsonArray());
    }
    for (String absent : "lastSnapshot standby companion rpoSeconds".split(" ", -1)) {
      status.add(absent, JsonNull.INSTANCE);
    }
    status.addProperty("requiredClusterSize", 0);
    status.addProperty("etcdPid", 0);
    status.addProperty("etcdAdopted", false);
    status.addProperty("gossipSecured", false);
    status.addProperty("backups", "pending");
    return status;
  }
}
