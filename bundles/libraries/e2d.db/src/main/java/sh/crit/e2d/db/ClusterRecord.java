package sh.crit.e2d.db;

import java.time.Instant;
import java.util.List;

/**
 * e2d's record of its own cluster, which applications can watch like any other table. It is in the
 * table {@code cluster} of the passing (ephemeral) namespace {@value #NAMESPACE}. It is written
 * while a node's e2db service is in use, and is cleared after a restore, which creates another
 * cluster.
 *
 * @param id the cluster ID, in hexadecimal
 * @param requiredClusterSize how many members the cluster should have
 * @param members the cluster's members, by name
 * @param since when this record was first written
 */
@Table("cluster")
public record ClusterRecord(
    @Id String id, int requiredClusterSize, List<Seat> members, @Required Instant since) {
  /** The namespace of this table, for {@link E2dbConfig#withPassingNamespace}. */
  public static final String NAMESPACE = "e2d";

  public ClusterRecord {
    members = members == null ? List.of() : List.copyOf(members);
  }

  /**
   * A member.
   *
   * @param name empty for one that has not started yet
   * @param peerUrl where its peers reach it
   * @param clientUrl where clients reach it, empty for one that has not started yet
   */
  public record Seat(String name, String peerUrl, String clientUrl) {}
}
