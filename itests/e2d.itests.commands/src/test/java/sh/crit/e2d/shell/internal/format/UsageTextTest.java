package sh.crit.e2d.shell.internal.format;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.keyspace.UsageView;
import sh.crit.e2d.internal.keyspace.UsageView.BusyKey;
import sh.crit.e2d.internal.keyspace.UsageView.LargeKey;
import sh.crit.e2d.internal.keyspace.UsageView.Share;
import sh.crit.e2d.keyspace.internal.command.UsageText;
import sh.crit.e2d.spi.command.TextLayout;

class UsageTextTest {
  @Test
  void aResourceIsShownWithThePrefixThatLeadsIntoIt() {
    Share total = new Share("", "", "", 1201, 2, 4106, 2048, 512, 0, 1.5);
    Share nodes = new Share("/registry/minions/", "nodes", "", 1200, 0, 4096, 2048, 512, 0, 1.5);
    Share rest = new Share("", "", "", 1, 0, 10, 0, 0, 0, 0);
    UsageView view =
        new UsageView(
            7,
            "",
            60,
            total,
            List.of(nodes),
            rest,
            List.of(),
            List.of(nodes),
            List.of(new LargeKey("a", 10)),
            List.of(new BusyKey("b", 1.5, 512)),
            1,
            List.of());

    assertEquals(
        """
        keys           1,201 at revision 7
        size           4.0 KiB live, 2.0 KiB in old revisions
        leases         1 in the database; keys with a lease: 2
        writes         1.50 a second in the last 60 s, which add 512 B/s

         KEYS     LIVE      OLD   GROWTH  WRITES/S  PART
        1,200  4.0 KiB  2.0 KiB  512 B/s      1.50  nodes (/registry/minions/)
            1     10 B      0 B        -         -  (all others)

        largest keys
          - a (10 B)

        busiest keys
          - b (1.50 writes a second)\
        """,
        UsageText.of(view, TextLayout.PLAIN));
  }
}
