package sh.crit.e2d.core.internal.command;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.api.service.MemberView.Status;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.spi.command.TextBuilder;
import sh.crit.e2d.spi.command.TextLayout;
import sh.crit.e2d.spi.command.TextStyle;
import sh.crit.e2d.spi.command.TextTable;

/** Lists the members as a table, with their health problems below it. */
@Component
@CommandSpec(
    name = "members",
    summary = "lists the members of the cluster",
    section = Section.STATE)
public final class MembersCommand implements Command {
  private static final List<String> COLUMNS =
      List.of(
          "NAME", "ID", "ROLE", "STATUS", "REVISION", "DB SIZE", "PEER URL", "CLIENT URL", "ZONE");

  private final NodeService nodeService;

  @Activate
  public MembersCommand(@Reference NodeService nodeService) {
    this.nodeService = nodeService;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    return new CommandResult<>(
        nodeService.members(),
        MembersCommand::text,
        all -> all.stream().noneMatch(each -> isProblem(each.status())));
  }

  public static String text(List<MemberView> members, TextLayout screen) {
    TextBuilder page = new TextBuilder(screen).table(table(members)).gap();
    members.stream()
        .map(MemberView::ailment)
        .filter(healthProblem -> !healthProblem.isEmpty())
        .distinct()
        .forEach(healthProblem -> page.line(TextStyle.WARN, healthProblem));
    return page.text();
  }

  static TextTable table(List<MemberView> members) {
    boolean zoned = members.stream().anyMatch(member -> !member.zone().isEmpty());
    int columns = zoned ? COLUMNS.size() : COLUMNS.size() - 1;
    TextTable table = new TextTable(COLUMNS.subList(0, columns), "REVISION", "DB SIZE");
    members.forEach(member -> add(table, member));
    return table;
  }

  private static void add(TextTable table, MemberView member) {
    boolean answered = member.answers();
    Optional<Stance> held = member.stance().filter(s -> s != Stance.ACTIVE);
    table.row(
        tone(member.status(), held),
        member.name(),
        member.id(),
        member.role().name().toLowerCase(Locale.ROOT),
        member.status().name().toLowerCase(Locale.ROOT)
            + held.map(s -> ", " + s.name().toLowerCase(Locale.ROOT)).orElse(""),
        answered ? Long.toString(member.revision()) : "",
        answered ? HumanText.size(member.dbSize()) : "",
        member.peerUrl(),
        member.clientUrl(),
        member.zone());
  }

  private static boolean isProblem(Status status) {
    return status != Status.HEALTHY && status != Status.UNKNOWN;
  }

  private static TextStyle tone(Status status, Optional<Stance> held) {
    if (isProblem(status)) {
      return TextStyle.BAD;
    }
    return held.isPresent() ? TextStyle.WARN : TextStyle.PLAIN;
  }
}
