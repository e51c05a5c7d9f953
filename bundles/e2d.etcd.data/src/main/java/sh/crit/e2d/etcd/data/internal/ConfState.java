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
 * The voters and learners according to Raft, which etcd stores in its database from 3.5 on. It is
 * more reliable than the database's member list, where etcd before 3.5.20 keeps a promoted member
 * as a learner.
 *
 * @param voters IDs of members with a vote
 * @param learners IDs of members without one
 */
record ConfState(Set<Long> voters, Set<Long> learners) {
  /** The value when the database has none. */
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

  /** Returns the member as a voter or a learner, according to this state. */
  Member correct(Member member) {
    boolean learner =
        learners.contains(member.id()) || (member.learner() && !voters.contains(member.id()));
    return new Member(member.id(), member.name(), member.peerUrls(), member.clientUrls(), learner);
  }
}
