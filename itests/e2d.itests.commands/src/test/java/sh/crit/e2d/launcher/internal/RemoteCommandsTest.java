package sh.crit.e2d.launcher.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.CommandParser;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.testkit.osgi.CommandHeaders;

class RemoteCommandsTest {
  @TempDir Path home;

  @ParameterizedTest
  @CsvSource({
    "status -c a.yaml -o json,status",
    "explain -n 3 -t 5,explain --limit 3",
    "pause,pause",
    "resume -t 5,resume",
    "leave --confirm=1f3a9c,leave --confirm 1f3a9c",
    "leave --confirm 1 --without-backup,leave --confirm 1 --without-backup",
    "remove --confirm 1f3a9c n3 -o json,remove n3 --confirm 1f3a9c",
    "remove n3 -c a.yaml,remove n3 --config a.yaml",
    "remove n3 -c -,remove n3",
    "move-leader,move-leader",
    "move-leader n2,move-leader n2",
    "defrag --all,defrag --all",
    "bootstrap --new --confirm 007,bootstrap --new --confirm 007",
    "recover --confirm 1 --from n1,recover --from n1 --confirm 1",
    "snapshot,snapshot",
    "snapshot --replace-newer -t 5,snapshot --replace-newer",
    "snapshot list -o json,snapshot list",
    "snapshot -o json list,snapshot list",
    "-c a.yaml snapshot verify 0012,snapshot verify 0012",
    "snapshot drill -c a.yaml 0012,snapshot drill 0012",
    "snapshot verify list,snapshot verify list",
    "snapshot prune --dry-run,snapshot prune --dry-run",
    "snapshot copy --url=s3://b/x 7,snapshot copy 7 --url s3://b/x",
    "restore --to ../new,restore --to /home/new",
    "restore 7 --to=/var/x,restore 7 --to /var/x",
    "restore 7 --without-backup --confirm 1f -c /etc/x.yaml,restore 7 --confirm 1f --without-backup"
        + " --config /etc/x.yaml",
    "restore --at 2026-01-02T03:04:05Z --to x,restore --to /home/me/x --at 2026-01-02T03:04:05Z",
    "bundle b.pgp,bundle /home/me/b.pgp",
    "doctor --wait 0,doctor",
    "history --values -- -x,history --values -- -x",
  })
  void sendsOnlyWhatTheNodeNeeds(String typed, String sent) throws E2dException {
    ProcessEnvironment around =
        new ProcessEnvironment(
            InstallLayout.at(CommandHeaders.install(home)),
            Path.of("/home/me"),
            Map.of(),
            InputStream.nullInputStream(),
            System.out,
            System.err,
            false,
            false);
    OfflineContext context = new OfflineContext(around, null, around::err);
    List<String> words =
        new RemoteCommands(context)
            .words(CommandParser.parse(context.catalog(), List.of(typed.split(" ", -1))));

    assertEquals(List.of(sent.split(" ", -1)), words);
  }
}
