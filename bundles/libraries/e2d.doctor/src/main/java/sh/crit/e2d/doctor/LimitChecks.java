package sh.crit.e2d.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.service.DoctorView.Finding;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.common.etcd.EtcdQuota;
import sh.crit.e2d.common.machine.ControlGroups;
import sh.crit.e2d.common.text.HumanText;

/**
 * Checks a process's limits on memory and open files.
 *
 * @param proc a directory with the layout of /proc
 * @param pid the process ID of etcd, or of e2d while etcd is not running
 * @param subject the name of that process in the findings
 */
public record LimitChecks(String node, Path proc, long pid, String subject) {
  /** The memory that the manual recommends for e2d itself. */
  private static final long RESERVE = 300L << 20;

  private static final long ADVISED_FILES = 8_192;

  /**
   * etcd reserves this many file descriptors for its own use, and does not start unless the limit
   * is higher.
   */
  private static final long RESERVED_FILES = 150;

  private static final double NEARLY_ALL = 0.9;
  private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d{1,18})");

  public static LimitChecks of(String node, long pid, String subject) {
    return new LimitChecks(node, Path.of("/proc"), pid, subject);
  }

  /**
   * Compares the memory limit with etcd's database quota, which is {@link Long#MAX_VALUE} if there
   * is no quota.
   */
  public Finding memory(long quotaBytes) {
    ControlGroups.MemoryLimit limit = new ControlGroups(proc, pid).memory().orElse(null);
    if (limit == null) {
      return new Finding(
          node,
          "memory",
          Result.UNCHECKED,
          "this system does not report its memory",
          "check that it has more than etcd's quota");
    }
    long total = limit.limitBytes();
    long needed = quotaBytes + RESERVE;
    String has =
        (limit.ofGroup() ? "the cgroup of " + subject : "the machine")
            + " has "
            + HumanText.size(total);
    if (limit.usedBytes() >= NEARLY_ALL * limit.limitBytes()) {
      return new Finding(
          node,
          "memory",
          Result.FAILED,
          has + ", of which " + HumanText.size(limit.usedBytes()) + " are in use",
          "give it more memory, or move other applications elsewhere");
    }
    if (quotaBytes == Long.MAX_VALUE) {
      return new Finding(
          node,
          "memory",
          Result.WARNING,
          has + ", and the database has no quota",
          "set " + EtcdQuota.FLAG + " in etcd.flags to less than that");
    }
    return new Finding(
        node,
        "memory",
        total < needed ? Result.WARNING : Result.PASSED,
        has + " for a quota of " + HumanText.size(quotaBytes),
        "give it at least %s, or lower %s in etcd.flags"
            .formatted(HumanText.size(needed), EtcdQuota.FLAG));
  }

  /** Checks that there are enough file descriptors. Each client connection takes one. */
  public Finding files() {
    OptionalLong known = fileLimit();
    if (known.isEmpty()) {
      return new Finding(
          node,
          "files",
          Result.UNCHECKED,
          "this system does not report the limit of open files",
          "check that ulimit -Hn shows at least " + ADVISED_FILES);
    }
    long limit = known.getAsLong();
    String[] open = proc.resolve(pid + "/fd").toFile().list();
    boolean exhausted = open != null && open.length >= NEARLY_ALL * (limit - RESERVED_FILES);
    Result result = limit < ADVISED_FILES ? Result.WARNING : Result.PASSED;
    return new Finding(
        node,
        "files",
        exhausted ? Result.FAILED : result,
        subject
            + " may open "
            + limit
            + " files"
            + (exhausted ? ", and has " + open.length + " open" : ""),
        "raise the limit to %d, with LimitNOFILE of the service or with ulimit -n"
            .formatted(Math.max(65_536, 2 * limit)));
  }

  private OptionalLong fileLimit() {
    try {
      Matcher line = OPEN_FILES.matcher(Files.readString(proc.resolve(pid + "/limits")));
      return line.find() ? OptionalLong.of(Long.parseLong(line.group(1))) : OptionalLong.empty();
    } catch (IOException e) {
      return OptionalLong.empty();
    }
  }
}
