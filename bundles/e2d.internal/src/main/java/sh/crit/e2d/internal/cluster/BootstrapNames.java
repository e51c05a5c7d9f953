package sh.crit.e2d.internal.cluster;

import java.util.regex.Pattern;

/**
 * Makes the name of a bootstrap (its ballot's token) safe to display. Names proposed by a build
 * before 1.0.0 begin with the value of {@code cluster.token}, which must not be shown. Such names
 * occur in ballots, in texts from other nodes, and in this node's files.
 */
public final class BootstrapNames {
  /** The prefix of a bootstrap name. The proposer's instance ID and the ballot's number follow. */
  public static final String PREFIX = "e2d";

  private static final Pattern CLUSTER_TOKEN =
      Pattern.compile("(?<!\\S)\\S+(?=-\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}-\\d)");

  private BootstrapNames() {}

  /** Returns the text with the cluster token in each bootstrap name replaced by {@link #PREFIX}. */
  public static String withoutClusterToken(String text) {
    return CLUSTER_TOKEN.matcher(text).replaceAll(PREFIX);
  }
}
