package sh.crit.e2d.etcd.internal.binary;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.etcd.EtcdTrial;

/** Tests whether an etcd binary accepts flags, without disturbing the node's running etcd. */
public final class FlagTrial {
  private static final Pattern ADDRESS = Pattern.compile("https?://([^,/]*):(\\d{1,5})");

  /**
   * Flags that must not be dropped: without them etcd would admit more clients than it should, or
   * accept no writes.
   */
  private static final Pattern ESSENTIAL =
      Pattern.compile("auth|cert|crl|key|cipher|tls|bcrypt|cors|whitelist|quota");

  private final EtcdSettings settings;
  private final Path binary;

  public FlagTrial(EtcdSettings settings, Path binary) {
    this.settings = settings;
    this.binary = binary;
  }

  /** Returns why etcd would not start with these flags; empty if it would. */
  public Optional<String> refusal(List<String> flags) throws E2dException {
    EtcdTrial trial =
        new EtcdTrial(
            settings.files().home(), certificate(settings.server()), certificate(settings.peer()));
    return run(trial, binary, flags).or(() -> unusableAddress(flags));
  }

  static Optional<String> run(EtcdTrial trial, Path binary, List<String> flags)
      throws E2dException {
    try {
      return trial.refusal(binary, flags);
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.FAILED,
          "etcd.flags",
          binary.toString(),
          "etcd.flags cannot be tested with " + binary + ": " + e.getMessage(),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dException(
          ErrorCode.CANCELLED, "etcd.flags", binary.toString(), "interrupted", e);
    }
  }

  private static Optional<EtcdTrial.Certificate> certificate(TlsFiles side) {
    return Optional.of(side)
        .filter(TlsFiles::present)
        .map(files -> new EtcdTrial.Certificate(Path.of(files.cert()), Path.of(files.key())));
  }

  /**
   * Returns why a listen address in the flags cannot be bound; empty if all can. For a port that
   * the running etcd holds and will release, only the host is checked.
   */
  private Optional<String> unusableAddress(List<String> flags) {
    List<String> held =
        RunningFlags.of(settings.files()).orElse(List.of()).stream()
            .flatMap(flag -> addresses(flag).stream())
            .map(address -> address.group(2))
            .toList();
    for (String flag : flags) {
      for (MatchResult address : addresses(flag)) {
        int port = held.contains(address.group(2)) ? 0 : Integer.parseInt(address.group(2));
        try (ServerSocket socket = new ServerSocket()) {
          socket.setReuseAddress(true);
          socket.bind(new InetSocketAddress(address.group(1), port));
        } catch (IOException | IllegalArgumentException e) {
          return Optional.of("--" + name(flag) + ": " + address.group() + ": " + e.getMessage());
        }
      }
    }
    return Optional.empty();
  }

  private static List<MatchResult> addresses(String flag) {
    return flag.startsWith("--listen-") ? ADDRESS.matcher(flag).results().toList() : List.of();
  }

  /**
   * Returns these flags without those that etcd refuses. Empty if an essential flag would have to
   * be dropped, or if etcd's error specifies no flag and dropping any single one does not help.
   */
  Optional<List<String>> acceptedPart(List<String> flags) throws E2dException {
    Optional<String> refusal = refusal(flags);
    if (refusal.isEmpty()) {
      return Optional.of(flags);
    }
    List<String> spare =
        flags.stream().filter(flag -> !ESSENTIAL.matcher(name(flag)).find()).toList();
    List<String> words = List.of(refusal.get().split("[^\\w-]+-*|^-+", -1));
    for (String flag : spare) {
      if (words.contains(name(flag)) && refusal.get().contains("-" + name(flag))) {
        return acceptedPart(without(flag, flags));
      }
    }
    for (String flag : spare) {
      if (refusal(without(flag, flags)).isEmpty()) {
        return Optional.of(without(flag, flags));
      }
    }
    return Optional.empty();
  }

  private static List<String> without(String flag, List<String> flags) {
    List<String> rest = new ArrayList<>(flags);
    rest.remove(flag);
    return rest;
  }

  static String name(String flag) {
    return flag.replaceAll("^--|=.*", "");
  }
}
