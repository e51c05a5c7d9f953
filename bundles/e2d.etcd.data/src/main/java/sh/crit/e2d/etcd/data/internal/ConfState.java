package sh.crit.e2d.etcd.data.internal;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.internal.cluster.Member;

/**
 * The voters and learners according to Raft, which etcd 3.5 and later store in the database. This
 * state is more reliable than the database's member list, in which etcd before 3.5.20 still lists a
 * promoted member as a learner.
 *
 * @param voters the IDs of the voting members
 * @param learners the IDs of the non-voting members
 */
record ConfState(Set<Long> voters, Set<Long> learners) {
  /** The value for a database that stores no such state. */
  static final ConfState NONE = new ConfState(Set.of(), Set.of());

  ConfState {
    voters = Set.copyOf(voters);
    learners = Set.copyOf(learners);
  }

  /** Parses {@code {"voters":[…],"learners":[…]}}; empty for any other text. */
  static Optional<ConfState> parse(byte[] text) {
    try {
      JsonObject json =
          JsonParser.parseString(new String(text, StandardCharsets.UTF_8)).getAsJsonObject();
      return Optional.of(new ConfState(ids(json, "voters"), ids(json, "learners")));
    } catch (JsonParseException
        | IllegalStateException
        | NumberFormatException
        | UnsupportedOperationException e) {
      return Optional.empty();
    }
  }

  private static Set<Long> ids(JsonObject json, String key) {
    Set<Long> ids = new HashSet<>();
    MemberJson.texts(json, key).forEach(id -> ids.add(Long.parseUnsignedLong(id)));
    return ids;
  }

  /** Returns the member with its learner flag corrected according to this state. */
  Member correct(Member member) {
    boolean learner =
        learners.contains(member.id()) || (member.learner() && !voters.contains(member.id()));
    return new Member(member.id(), member.name(), member.peerUrls(), member.clientUrls(), learner);
  }
}
