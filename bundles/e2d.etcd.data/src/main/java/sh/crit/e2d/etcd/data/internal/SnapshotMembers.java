package sh.crit.e2d.etcd.data.internal;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.etcd.data.internal.wal.SnapshotFile;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Reads the member list from a Raft snapshot, whose content is a JSON tree. etcd up to 3.5 uses
 * this list. A restore with etcdutl 3.4 writes the new members only to the snapshot, and leaves the
 * previous cluster's members in the database.
 */
final class SnapshotMembers {
  private static final List<String> WAY =
      List.of("Root", "Children", "0", "Children", "members", "Children");

  private SnapshotMembers() {}

  /** Reads the members; none if the snapshot does not contain them. */
  static List<Member> read(Path snapshot) throws IOException {
    try (JsonReader reader =
        new JsonReader(
            new InputStreamReader(SnapshotFile.content(snapshot), StandardCharsets.UTF_8))) {
      for (String name : WAY) {
        if (!enter(reader, name)) {
          return List.of();
        }
      }
      List<Member> members = new ArrayList<>();
      JsonElement nodes = JsonParser.parseReader(reader);
      if (nodes.isJsonObject()) {
        for (Map.Entry<String, JsonElement> node : nodes.getAsJsonObject().entrySet()) {
          member(node.getKey(), node.getValue()).ifPresent(members::add);
        }
      }
      return List.copyOf(members);
    } catch (MalformedJsonException
        | EOFException
        | JsonParseException
        | IllegalStateException
        | NumberFormatException e) {
      return List.of();
    }
  }

  /**
   * Advances to the value of the named field in the next JSON object, and returns whether it
   * exists. Other fields are skipped, because they may hold many entries written by users.
   */
  static boolean enter(JsonReader reader, String name) throws IOException {
    if (reader.peek() != JsonToken.BEGIN_OBJECT) {
      return false;
    }
    reader.beginObject();
    while (reader.hasNext()) {
      if (reader.nextName().equals(name)) {
        return true;
      }
      reader.skipValue();
    }
    return false;
  }

  private static Optional<Member> member(String id, JsonElement node) {
    JsonElement children = node.getAsJsonObject().get("Children");
    if (children == null || !children.isJsonObject()) {
      return Optional.empty();
    }
    JsonObject parts = children.getAsJsonObject();
    JsonObject all = new JsonObject();
    all.addProperty("id", Long.toUnsignedString(HexId.parse(id)));
    for (String part : List.of("raftAttributes", "attributes")) {
      if (parts.has(part)) {
        String value = parts.getAsJsonObject(part).get("Value").getAsString();
        JsonParser.parseString(value)
            .getAsJsonObject()
            .entrySet()
            .forEach(attribute -> all.add(attribute.getKey(), attribute.getValue()));
      }
    }
    return MemberJson.parse(all.toString().getBytes(StandardCharsets.UTF_8))
        .map(MemberJson::member);
  }
}
