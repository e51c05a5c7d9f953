package sh.crit.e2d.snapshot.internal.pipeline;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.FutureTask;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;

/**
 * Makes a backup of a generated database and restores it at the same time, in a JVM of its own.
 * Arguments: size in MiB, encrypted or not, compression, level, a file for the result.
 */
final class SmallHeap {
  private SmallHeap() {}

  public static void main(String[] arguments) throws Exception {
    long bytes = Long.parseLong(arguments[0]) << 20;
    BackupFormat form =
        BackupFormat.unpadded(
            BackupFormat.Family.OWN,
            Boolean.parseBoolean(arguments[1]),
            new CompressionSettings(
                Compression.valueOf(arguments[2]), Integer.parseInt(arguments[3])));
    long start = System.nanoTime();
    Pipe pipe = Pipe.open();
    FutureTask<Report> writing =
        new FutureTask<>(() -> {
          try (OutputStream out = Channels.newOutputStream(pipe.sink());
              InputStream source = new GeneratedSnapshot(bytes)) {
            BackupEncoder.Request order =
                new BackupEncoder.Request(
                    SampleSnapshots.NAME,
                    form,
                    SampleSnapshots.keys(),
                    OptionalLong.of(bytes + 32));
            return new BackupEncoder(SampleSnapshots.CIPHER, 2)
                .run(order, source, out, ByteListener.NONE);
          }
        });
    new Thread(writing, "backup").start();
    Report read;
    try (InputStream in = Channels.newInputStream(pipe.source())) {
      Restore.Request order =
          new Restore.Request(
              SampleSnapshots.NAME,
              SampleSnapshots.keys(),
              OptionalLong.of(bytes),
              Optional.empty(),
              true);
      read =
          new Restore(SampleSnapshots.CIPHER)
              .run(order, in, OutputStream.nullOutputStream(), ByteListener.NONE);
    }
    Report written = writing.get();
    boolean same =
        read.database().equals(written.database()) && read.stored().equals(written.stored());
    long millis = (System.nanoTime() - start) / 1_000_000;
    Files.writeString(
        Path.of(arguments[4]), same + " " + read.database().bytes() + " " + millis + " ms");
  }
}
