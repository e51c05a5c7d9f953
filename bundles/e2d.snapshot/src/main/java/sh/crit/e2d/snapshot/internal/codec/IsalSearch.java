package sh.crit.e2d.snapshot.internal.codec;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds a working ISA-L. */
final class IsalSearch {
  /** The library of Debian's package libisal2 and Fedora's isa-l. */
  static final String OPERATING_SYSTEMS = "libisal.so.2";

  private static final Logger LOG = LoggerFactory.getLogger(IsalSearch.class);

  private static final int PIECES = 3;
  private static final int PIECE_BYTES = 100_000;

  private IsalSearch() {}

  /**
   * The first library that can be loaded and compresses a sample correctly.
   *
   * @param jna loads what calls libraries
   * @param places each gives the name or path of a library, or throws a {@link LinkageError}
   */
  static Optional<Isal> find(Runnable jna, List<Supplier<String>> places) {
    List<String> obstacles = new ArrayList<>();
    try {
      jna.run();
      for (Supplier<String> place : places) {
        Optional<Isal> found = attempt(place, IsalDeflater::new, obstacles);
        if (found.isPresent()) {
          LOG.info("gzip is compressed by ISA-L: {}", found.get().name());
          return found;
        }
      }
    } catch (LinkageError e) {
      obstacles.add(reason(e));
    }
    LOG.info(
        "gzip is compressed by the JDK, which takes several times as long as ISA-L would: {}",
        String.join("; ", obstacles));
    return Optional.empty();
  }

  /** Loads and tests one library; adds the reason to the list if it cannot be used. */
  static Optional<Isal> attempt(
      Supplier<String> place, Function<Isal, BlockDeflater> opening, List<String> obstacles) {
    try {
      Isal isal = Isal.load(place.get());
      Optional<String> fault = fault(() -> opening.apply(isal));
      if (fault.isEmpty()) {
        return Optional.of(isal);
      }
      obstacles.add(isal.name() + " " + fault.get());
    } catch (LinkageError e) {
      obstacles.add(reason(e));
    }
    return Optional.empty();
  }

  /** The second line of JNA's message has the reason; later ones list where it searched. */
  private static String reason(LinkageError error) {
    return String.valueOf(error.getMessage()).lines().limit(2).collect(Collectors.joining(" "));
  }

  /**
   * Compresses a sample and decompresses it with the JDK.
   *
   * @return the problem, or empty
   */
  private static Optional<String> fault(Supplier<BlockDeflater> opening) {
    byte[] sample = sample();
    byte[] back = new byte[sample.length];
    byte[] window = new byte[DeflateBlock.WINDOW];
    Inflater inflater = new Inflater(true);
    try (BlockDeflater deflater = opening.get()) {
      int windowed = 0;
      for (int at = 0; at < sample.length; at += PIECE_BYTES) {
        byte[] piece = Arrays.copyOfRange(sample, at, at + PIECE_BYTES);
        int length = deflater.deflate(window, windowed, piece, PIECE_BYTES);
        inflater.setInput(deflater.output(), 0, length);
        int got = inflater.inflate(back, at, PIECE_BYTES);
        if (got != PIECE_BYTES || inflater.inflate(new byte[1]) != 0 || inflater.finished()) {
          return Optional.of("does not compress whole pieces");
        }
        windowed = window.length;
        System.arraycopy(piece, PIECE_BYTES - windowed, window, 0, windowed);
      }
      return Arrays.equals(sample, back) ? Optional.empty() : Optional.of("returns wrong data");
    } catch (IOException | DataFormatException e) {
      return Optional.of("does not compress: " + e.getMessage());
    } finally {
      inflater.end();
    }
  }

  /** Returns noise, one repeated byte and text, repeated within and across the pieces. */
  private static byte[] sample() {
    byte[] noise = new byte[20_000];
    new Random(1).nextBytes(noise);
    byte[] text = "{\"kind\":\"Pod\",\"phase\":\"Running\"}".getBytes(StandardCharsets.US_ASCII);
    byte[] sample = new byte[PIECES * PIECE_BYTES];
    for (int i = 0; i < sample.length; i++) {
      sample[i] =
          switch (i / 10_000 % 3) {
            case 0 -> noise[i % noise.length];
            case 1 -> (byte) 'x';
            default -> text[i % text.length];
          };
    }
    return sample;
  }
}
