package sh.crit.e2d.db;

import java.time.Instant;
import java.util.List;

/**
 * A row that describes the etcd cluster that e2d runs. Applications can watch it like any other
 * row. It is stored in the table {@code cluster} of the ephemeral ("passing") namespace {@value
 * #NAMESPACE}. It is written while a node's e2db service is in use, and is deleted after a restore,
 * because a restore creates a new cluster.
 *
 * @param id the cluster ID, in hexadecimal
 * @param requiredClusterSize how many members the cluster should have
 * @param members the cluster's members
 * @param since when this row was first written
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
   * A member of the cluster.
   *
   * @param name the member's name; empty if it has not started yet
   * @param peerUrl the URL at which its peers reach it
   * @param clientUrl the URL at which clients reach it; empty if it has not started yet
   */
  public record Seat(String name, String peerUrl, String clientUrl) {}
}
