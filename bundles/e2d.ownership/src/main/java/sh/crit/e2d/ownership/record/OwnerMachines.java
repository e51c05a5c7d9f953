package sh.crit.e2d.ownership.record;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.node.Participant.Mark;

/**
 * Compares the machines in the record of the backup store's owner with those that a node knows. The
 * cluster ID alone does not identify the owner, because a disk clone has the same ID.
 */
record OwnerMachines(OwnerRecord record, Participant me) {
  /**
   * Whether the node's cluster runs on the owner's machines. A record that was lost and rebuilt
   * lists no machines, so the answer then depends on whether the node's data was moved or cloned.
   */
  boolean areOwn() {
    if (me.isKnownClone()) {
      return recordedMembers().anyMatch(this::hasRecordedFingerprint);
    }
    if (!me.knowsMachines()) {
      return true;
    }
    if (record.owner().machines().isEmpty()) {
      return !me.has(Mark.MOVED) && !me.has(Mark.CLONE);
    }
    return recordedMembers()
        .anyMatch(at -> hasRecordedFingerprint(at) || !record.fingerprints().containsKey(at));
  }

  private Stream<String> recordedMembers() {
    return record.owner().machines().keySet().stream().filter(this::isKnownMember);
  }

  private boolean hasRecordedFingerprint(String address) {
    return record
        .fingerprints()
        .getOrDefault(address, "")
        .equals(me.place().members().get(address));
  }

  /**
   * Whether the address is confirmed to belong to this node's cluster. The member list alone proves
   * nothing, because a clone has the same list as its original.
   */
  private boolean isKnownMember(String address) {
    Participant.Place place = me.place();
    return place.members().containsKey(address)
        && (address.equals(place.address())
            || !place.members().get(address).isEmpty()
            || me.instance().cluster().equals(place.present().get(address)));
  }

  /**
   * Whether the answer in the record may come from this node's own cluster, from a member that the
   * node has not identified.
   */
  boolean mayBeOwnAnswer(OwnerRecord.Exchange exchange) {
    if (!record.owner().isSame(me.instance())) {
      return false;
    }
    Set<String> recorded = record.owner().machines().keySet();
    Set<String> senders =
        exchange.answeredBy().isEmpty() ? recorded : Set.of(exchange.answeredBy());
    return senders.stream()
        .filter(me.place().members()::containsKey)
        .anyMatch(at -> !isKnownMember(at) || !recorded.contains(at));
  }

  /**
   * Whether the node has found the owner's cluster ID in gossip, or a machine's ID in discovery.
   */
  boolean areIdentified() {
    return me.place().nearby().contains(record.owner().cluster())
        || !Collections.disjoint(record.owner().machines().values(), me.place().nearby());
  }

  /** Whether the node discovers the address of one of the owner's machines. */
  boolean areDiscovered() {
    return !Collections.disjoint(record.owner().machines().keySet(), me.place().nearby());
  }

  /** Whether each of the owner's machines is permanently gone, or is back without its data. */
  boolean areGone() {
    return areGoneOr(this::isBackEmpty);
  }

  /**
   * Whether all of the owner's machines are gone or without data, except those with which this node
   * recovers the cluster.
   */
  boolean areOthersGone() {
    Predicate<String> recovers =
        me.role() == Participant.Role.SERVING ? this::isKnownMember : me.place().address()::equals;
    return areGoneOr(recovers.or(this::isBackEmpty));
  }

  private boolean areGoneOr(Predicate<String> accountedFor) {
    Map<String, String> machines = record.owner().machines();
    boolean sameNetwork = !mayBeOtherNetwork();
    return !machines.isEmpty()
        && machines.entrySet().stream()
            .allMatch(m ->
                me.place().gone().contains(m.getValue())
                    || (sameNetwork && accountedFor.test(m.getKey())));
  }

  private boolean isBackEmpty(String address) {
    String data = me.place().present().get(address);
    String owner = record.owner().cluster();
    return data != null && (data.isEmpty() || !(owner.isEmpty() || data.equals(owner)));
  }

  /**
   * Whether this node may be in a copy of the owner's network, which has the same addresses. Boot
   * IDs are compared too, because identical containers on another host even have the same machine
   * fingerprints.
   */
  private boolean mayBeOtherNetwork() {
    return (!record.fingerprints().isEmpty()
            && differs(record.fingerprints(), me.place().fingerprint()))
        || (!me.place().boot().isEmpty() && differs(record.boots(), me.place().boot()));
  }

  /**
   * Whether this node's fingerprint or boot ID differs from the recorded one. A difference on a
   * single node without data delays a restore. So a node that is not in the record reports a
   * difference only if there are at least as many unrecorded nodes as the owner has machines.
   */
  private boolean differs(Map<String, String> recorded, String own) {
    if (recorded.containsKey(me.place().address())) {
      return !recorded.get(me.place().address()).equals(own);
    }
    long unknown =
        me.place().present().keySet().stream().filter(at -> !recorded.containsKey(at)).count();
    return unknown >= record.owner().machines().size();
  }
}
