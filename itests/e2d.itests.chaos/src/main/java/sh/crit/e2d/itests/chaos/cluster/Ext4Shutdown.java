package sh.crit.e2d.itests.chaos.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.itests.harness.Commands;

/** Shuts ext4 file systems down without writing their cached data or their journals. */
final class Ext4Shutdown {
  /**
   * On a directory that is not mounted, this ioctl would shut down the host's file system. So the
   * script checks the descriptor that it then uses, not the path.
   */
  private static final String SCRIPT =
      """
      use strict;
      my ($EXT4_IOC_SHUTDOWN, $EXT4_GOING_FLAGS_NOLOGFLUSH, $LOOP_MAJOR) = (0x8004587d, 2, 7);
      my @checked;
      while (my ($root, $image) = splice @ARGV, 0, 2) {
        open my $directory, '<', $root or die "$root: $!";
        my $device = (stat $directory)[0];
        my $major = $device >> 8 & 0xfff;
        my $minor = $device & 0xff | $device >> 12 & 0xfff00;
        my $refusal = "$root is not a loop mount of $image";
        $major == $LOOP_MAJOR or die $refusal;
        open my $loop, '<', "/sys/dev/block/$major:$minor/loop/backing_file" or die $refusal;
        chomp(my $backing = <$loop>);
        my @found = stat $backing or die $refusal;
        my @wanted = stat $image or die $refusal;
        "@found[0, 1]" eq "@wanted[0, 1]" or die $refusal;
        push @checked, $directory;
      }
      for my $directory (@checked) {
        my $flags = pack 'L', $EXT4_GOING_FLAGS_NOLOGFLUSH;
        ioctl $directory, $EXT4_IOC_SHUTDOWN, $flags or die "EXT4_IOC_SHUTDOWN: $!";
      }
      """;

  private Ext4Shutdown() {}

  /**
   * Shuts all of them down. They fail every request until they are mounted again.
   *
   * @param images for each mount point, the image file that this run has created for it
   * @throws IllegalStateException if any is not a loop mount of its image. None is shut down then
   */
  static void of(Map<Path, Path> images) {
    if (images.isEmpty()) {
      return;
    }
    List<String> line = new ArrayList<>(List.of("perl", "-e", SCRIPT, "--"));
    images.forEach((root, image) -> line.addAll(List.of(root.toString(), image.toString())));
    Commands.Result result = Commands.attempt(line);
    if (result.exit() != 0) {
      throw new IllegalStateException("cannot cut the power: " + result.output().strip());
    }
  }
}
