package sh.crit.e2d.snapshot.internal.keys;

import com.google.gson.JsonParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.common.json.Gsons;

/**
 * The backup keys that the other members have announced, and the choice of the key that follows
 * from them.
 *
 * @param known whether this node has read the list of members
 * @param names the other members
 * @param announced the last announcement of each member that has made one. A member that is down
 *     since this node started has none, and neither has a member with e2d 1.1
 */
public record MemberKeys(boolean known, Set<String> names, Map<String, Announcement> announced) {
  /** The state before the list of members has been read. */
  public static final MemberKeys UNKNOWN = new MemberKeys(false, Set.of(), Map.of());

  /**
   * What a node says about its keys. Later versions of e2d may only add fields.
   *
   * @param keys the IDs of the keys with which it can decrypt
   * @param encrypts whether it encrypts its backups
   */
  public record Announcement(List<String> keys, boolean encrypts) {
    public Announcement {
      keys = keys == null ? List.of() : keys.stream().filter(Objects::nonNull).toList();
    }

    public String json() {
      return Gsons.COMPACT.toJson(this);
    }

    static Optional<Announcement> parse(String json) {
      try {
        return Optional.ofNullable(Gsons.COMPACT.fromJson(json, Announcement.class));
      } catch (JsonParseException e) {
        return Optional.empty();
      }
    }
  }

  /**
   * Returns the state after the members were asked. A member that has not answered keeps its last
   * announcement.
   *
   * @param members the other members
   * @param answers the answers by node name
   */
  public MemberKeys after(Set<String> members, Map<String, String> answers) {
    Map<String, Announcement> next = new HashMap<>(announced);
    answers.forEach(
        (name, json) -> Announcement.parse(json).ifPresent(each -> next.put(name, each)));
    next.keySet().retainAll(members);
    return new MemberKeys(true, Set.copyOf(members), Map.copyOf(next));
  }

  /**
   * Chooses the key for new backups: the first that all members have, or that already encrypts the
   * newest backup. If there is none, the choice ignores the members that have not answered, and
   * then all members, because a backup must neither wait nor be unencrypted.
   *
   * @param own the IDs of this node's keys, in the configured order
   * @param stored the ID of the key of the newest backup
   */
  String choose(List<String> own, Optional<String> stored) {
    return own.stream()
        .filter(id -> stored.equals(Optional.of(id)) || (known && awaited(id).isEmpty()))
        .findFirst()
        .or(() -> own.stream().filter(id -> lacking(id).isEmpty()).findFirst())
        .orElse(own.getFirst());
  }

  /** Returns a warning if a rotation waits for members, or if members lack the key in use. */
  Optional<String> problem(String first, String chosen) {
    if (!first.equals(chosen) && !awaited(first).isEmpty()) {
      return Optional.of(
          ("the new backup key %s waits for %s, so backups still use the key %s; add the new key to"
                  + " snapshot.keyFile there, and check that e2d runs there and is upgraded")
              .formatted(first, String.join(", ", awaited(first)), chosen));
    }
    return Optional.of(lacking(chosen))
        .filter(members -> !members.isEmpty())
        .map(members ->
            "%s cannot decrypt the backups; add the key %s to snapshot.keyFile there"
                .formatted(String.join(", ", members), chosen));
  }

  /** Whether another member encrypts its backups. */
  public boolean anyEncrypts() {
    return announced.values().stream().anyMatch(Announcement::encrypts);
  }

  /** The members that have not announced the key. */
  private List<String> awaited(String id) {
    return names.stream()
        .filter(name -> !announced.containsKey(name) || !announced.get(name).keys().contains(id))
        .sorted()
        .toList();
  }

  /** The members that are known not to have the key. */
  private List<String> lacking(String id) {
    return awaited(id).stream().filter(announced::containsKey).toList();
  }
}
