package sh.crit.e2d.keyspace.internal.usage;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import sh.crit.e2d.internal.etcd.data.KeyRecord;

/**
 * Finds the heaviest of any number of key groups in bounded memory, by lossy counting. A full table
 * discards its lighter half. Sums are therefore never too high, and each group records by how much
 * its weight may be too low.
 */
final class GroupTable {
  /** The approximate heap size of a group, without the characters of its name. */
  private static final int GROUP_BYTES = 150;

  /** This many of the heaviest groups are kept, however old their last record is. */
  private static final int ALWAYS_KEPT = 100;

  private final Map<String, KeyGroup> groups = new HashMap<>();
  private final ToLongFunction<KeyGroup> weight;
  private final long memory;
  private long used;
  private long forgotten;

  /** Creates a table that uses about {@code memory} bytes. With 0, it admits no new groups. */
  GroupTable(long memory, ToLongFunction<KeyGroup> weight) {
    this.memory = memory;
    this.weight = weight;
  }

  void add(String name, KeyRecord record, boolean live) {
    KeyGroup group = groups.get(name);
    if (group == null && memory > 0) {
      if (used > memory) {
        forgetHalf();
      }
      group = new KeyGroup(name);
      group.forgotten = forgotten;
      groups.put(name, group);
      used += GROUP_BYTES + name.length();
    }
    if (group != null) {
      group.add(record, live);
    }
  }

  private void forgetHalf() {
    long[] sure = groups.values().stream().mapToLong(weight).sorted().toArray();
    long[] possible = groups.values().stream().mapToLong(this::possible).sorted().toArray();
    long heavy = sure[sure.length - 1 - Math.min(ALWAYS_KEPT, sure.length / 4)];
    forgotten = Math.max(forgotten, possible[possible.length / 2]);
    groups
        .values()
        .removeIf(each -> possible(each) <= forgotten && weight.applyAsLong(each) <= heavy);
    used = groups.keySet().stream().mapToLong(name -> GROUP_BYTES + name.length()).sum();
  }

  private long possible(KeyGroup group) {
    return weight.applyAsLong(group) + group.forgotten;
  }

  /** Whether the table has discarded nothing, so that all sums are exact. */
  boolean isWhole() {
    return forgotten == 0;
  }

  /**
   * Returns a table for an exact second pass: it has the same groups at zero, and admits no others.
   */
  GroupTable forRecount() {
    GroupTable table = new GroupTable(0, weight);
    groups.keySet().forEach(name -> table.groups.put(name, new KeyGroup(name)));
    return table;
  }

  /** Returns the group with this name, or an empty group if the table does not have it. */
  KeyGroup get(String name) {
    return groups.getOrDefault(name, new KeyGroup(name));
  }

  Stream<KeyGroup> heaviestFirst() {
    return descending(weight);
  }

  Stream<KeyGroup> descending(ToLongFunction<KeyGroup> figure) {
    return groups.values().stream()
        .sorted(Comparator.comparingLong(figure).reversed().thenComparing(group -> group.name));
  }
}
