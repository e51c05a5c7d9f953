package sh.crit.e2d.internal.etcd.data;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks which etcd version may follow another on the same data, by etcd's own rules. A "line" is a
 * minor version, such as 3.6. Thread-safe.
 */
public final class Lineage {
  private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\.(\\d{1,4}).*");

  /**
   * For each minor version, the lowest version that all members must run before they upgrade to it.
   * The values come from etcd's upgrade guides. An upgrade from a lower version causes problems
   * later: etcd 3.6 treats a voter as a learner if an early 3.5 did not record its promotion, and
   * only late versions of 3.6 are prepared for 3.7.
   */
  private static final Map<String, Version> MIN =
      Map.of("3.6", new Version(3, 5, 26, "3.5.26"), "3.7", new Version(3, 6, 11, "3.6.11"));

  /**
   * The version that etcd's guide asks for before an upgrade to 3.6. With a lower version, members
   * that joined as learners may revert to learners.
   */
  private static final Version BEST = new Version(3, 5, 32, "3.5.32");

  /** The first minor version from which etcd can be downgraded. */
  private static final Version REVERSIBLE = new Version(3, 6, 0, "3.6");

  /**
   * For each minor version, the first patch release in which a learner stays a learner when its
   * peer URL is changed.
   */
  private static final Map<String, Integer> KEEPS_LEARNERS = Map.of("3.5", 31, "3.6", 12);

  private Lineage() {}

  /** A version and its parts. */
  private record Version(int major, int minor, int patch, String text)
      implements Comparable<Version> {
    @Override
    public int compareTo(Version other) {
      return Comparator.comparingInt(Version::major)
          .thenComparingInt(Version::minor)
          .thenComparingInt(Version::patch)
          .compare(this, other);
    }

    String line() {
      return major + "." + minor;
    }
  }

  private static Optional<Version> parse(String text) {
    Matcher matcher = VERSION.matcher(text);
    return matcher.matches()
        ? Optional.of(
            new Version(
                Integer.parseInt(matcher.group(1)),
                Integer.parseInt(matcher.group(2)),
                Integer.parseInt(matcher.group(3)),
                text))
        : Optional.empty();
  }

  /** Whether two versions have the same minor version, so that each may follow the other. */
  public static boolean isSameLine(String one, String other) {
    return parse(one).map(Version::line).equals(parse(other).map(Version::line));
  }

  /** Whether {@code one} has a later minor version than {@code than}. */
  public static boolean isLaterLine(String one, String than) {
    Optional<Version> before = parse(than);
    return parse(one)
        .filter(v -> before.isPresent() && v.compareTo(before.get()) > 0)
        .filter(v -> !v.line().equals(before.get().line()))
        .isPresent();
  }

  /** Whether {@code one} is exactly one minor version above {@code after}. */
  public static boolean isNextLine(String one, String after) {
    return parse(one).flatMap(next -> parse(after).filter(v -> isBefore(v, next))).isPresent();
  }

  /**
   * Returns why a member must not change to the version {@code next}.
   *
   * @param members the current versions of all members
   * @return one line; empty if there is no objection
   */
  public static Optional<String> objection(String next, List<String> members) {
    Optional<Version> wanted = parse(next);
    List<Version> present = members.stream().map(Lineage::parse).flatMap(Optional::stream).toList();
    if (wanted.isEmpty() || present.size() < members.size() || present.isEmpty()) {
      return Optional.of("the versions " + next + " and " + members + " cannot be compared");
    }
    Version lowest = present.stream().min(Comparator.naturalOrder()).orElseThrow();
    return objection(wanted.get(), lowest);
  }

  private static Optional<String> objection(Version next, Version lowest) {
    if (next.major() != lowest.major() || next.minor() > lowest.minor() + 1) {
      return Optional.of(
          "the cluster is at "
              + lowest.line()
              + ", and etcd can be upgraded by only one minor version at a time; upgrade all"
              + " members to "
              + lowest.major()
              + "."
              + (lowest.minor() + 1)
              + " first");
    }
    if (next.minor() < lowest.minor()) {
      return Optional.of(
          "the cluster is at "
              + lowest.line()
              + ", and no etcd "
              + next.line()
              + " can join it any more; "
              + wayBack(next, lowest));
    }
    return Optional.ofNullable(MIN.get(next.line()))
        .filter(least -> lowest.compareTo(least) < 0)
        .map(least ->
            "a member runs "
                + lowest.text()
                + ", which may break the cluster when it is upgraded to "
                + next.line()
                + "; upgrade all members to "
                + least.text()
                + " or a later "
                + least.line()
                + " first");
  }

  private static String wayBack(Version next, Version lowest) {
    if (lowest.compareTo(REVERSIBLE) < 0) {
      return "etcd can be downgraded only from "
          + REVERSIBLE.text()
          + " on; to go back, set etcd.binary and restore a backup from before the upgrade";
    }
    return isBefore(next, lowest)
        ? "to go back, use e2d upgrade"
        : "etcd can be downgraded by only one minor version at a time";
  }

  /**
   * Whether {@code next} is exactly one minor version below the cluster's version, and etcd
   * supports that downgrade.
   *
   * @param members the current versions of all members
   */
  public static boolean isDowngrade(String next, List<String> members) {
    Optional<Version> lowest =
        members.stream()
            .map(Lineage::parse)
            .flatMap(Optional::stream)
            .min(Comparator.naturalOrder());
    return lowest.isPresent()
        && lowest.get().compareTo(REVERSIBLE) >= 0
        && parse(next).filter(v -> isBefore(v, lowest.get())).isPresent();
  }

  private static boolean isBefore(Version next, Version lowest) {
    return next.major() == lowest.major() && next.minor() == lowest.minor() - 1;
  }

  /** The minor version, for example {@code 3.6}. */
  public static String line(String version) {
    return parse(version).map(Version::line).orElse(version);
  }

  /**
   * Whether this etcd version forgets that a member is a learner when its peer URL is changed. The
   * member is then listed as a voter, does not vote, and cannot be promoted any more.
   */
  public static boolean forgetsLearners(String version) {
    return parse(version)
        .filter(v -> v.major() == 3 && v.minor() < 7)
        .filter(v -> v.patch() < KEEPS_LEARNERS.getOrDefault(v.line(), Integer.MAX_VALUE))
        .isPresent();
  }

  /**
   * Returns the advice of etcd's upgrade guide for this change of version; empty if there is none
   * or it has been followed.
   */
  public static Optional<String> advice(String now, String next) {
    return parse(now)
        .filter(v -> v.line().equals(BEST.line()) && v.compareTo(BEST) < 0)
        .filter(v -> line(next).equals("3.6"))
        .map(v ->
            "etcd's guide asks for "
                + BEST.text()
                + " or later before 3.6: members that joined as learners may revert to learners");
  }

  /**
   * Returns a recommendation for the cluster's next upgrade.
   *
   * @param members the current versions of all members
   * @return one line; empty if no upgrade is known to be due
   */
  public static Optional<String> due(List<String> members) {
    List<Version> all =
        members.stream().map(Lineage::parse).flatMap(Optional::stream).distinct().sorted().toList();
    if (all.isEmpty()) {
      return Optional.empty();
    }
    Version lowest = all.get(0);
    if (all.size() > 1) {
      return Optional.of(
          "the members run different versions; upgrade all to " + all.get(all.size() - 1).text());
    }
    return knownProblem(lowest).or(() -> beforeNextLine(lowest));
  }

  private static Optional<String> beforeNextLine(Version now) {
    String next = now.major() + "." + (now.minor() + 1);
    if (now.line().equals("3.4")) {
      return Optional.of("upgrade to " + BEST.text() + " or a later " + next);
    }
    return Optional.ofNullable(next.equals("3.6") ? BEST : MIN.get(next))
        .map(least ->
            now.compareTo(least) < 0
                ? "upgrade to "
                    + least.text()
                    + " or a later "
                    + now.line()
                    + "; "
                    + next
                    + " can follow then"
                : "the cluster is ready for " + next);
  }

  /**
   * Whether e2d may kill a cluster's only voter if it runs this version. When killed, older
   * versions could lose an acknowledged write, or return to a lower revision after a compaction.
   */
  public static boolean survivesKill(String version) {
    return parse(version)
        .filter(v -> v.patch() >= Map.of("3.4", 32, "3.5", 14).getOrDefault(v.line(), 0))
        .isPresent();
  }

  /** Known problems of a version; empty if there are none. */
  public static Optional<String> knownProblem(String next) {
    return parse(next).flatMap(Lineage::knownProblem);
  }

  private static Optional<String> knownProblem(Version next) {
    boolean early = next.line().equals("3.5");
    if (early && next.patch() < 6) {
      return Optional.of(
          next.text() + " is known to lose or damage data when it crashes; use 3.5.32 or later");
    }
    boolean mixes = next.patch() < (early ? 23 : next.line().equals("3.6") ? 5 : 0);
    return mixes
        ? Optional.of(
            next.text()
                + " is known to damage data when it is defragmented while it catches up; use "
                + (early ? "3.5.32" : "3.6.11")
                + " or later")
        : Optional.empty();
  }
}
