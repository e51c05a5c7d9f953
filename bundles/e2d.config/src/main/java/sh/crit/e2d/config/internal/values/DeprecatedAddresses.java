package sh.crit.e2d.config.internal.values;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.process.ProgramOutput;
import sh.crit.e2d.common.process.SearchPath;

/**
 * Finds the IPv4 addresses that are marked deprecated, and that this machine will therefore give
 * up. Linux reports the mark only over netlink, so this class runs {@code ip}.
 */
final class DeprecatedAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(DeprecatedAddresses.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_BYTES = 1 << 18;
  private static final Pattern LINE = Pattern.compile("inet ([0-9.]+)\\S* .*\\bdeprecated\\b.*");

  private DeprecatedAddresses() {}

  /** Returns the addresses; none if {@code ip} is missing or does not answer. */
  static Set<String> ofIpv4() {
    String directories = System.getenv().getOrDefault("PATH", "") + ":/usr/sbin:/sbin";
    return SearchPath.parse(directories)
        .find("ip")
        .flatMap(program -> output(program.toString(), "-4", "-o", "addr", "show"))
        .map(DeprecatedAddresses::parse)
        .orElse(Set.of());
  }

  private static Set<String> parse(String output) {
    return Arrays.stream(output.split("\n", -1))
        .map(LINE::matcher)
        .filter(Matcher::find)
        .map(line -> line.group(1))
        .collect(Collectors.toSet());
  }

  private static Optional<String> output(String... command) {
    try {
      Process process =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
      return Optional.of(ProgramOutput.of(process, TIMEOUT, MAX_BYTES).text());
    } catch (IOException e) {
      LOG.debug("{} cannot be run", command[0], e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Optional.empty();
  }
}
