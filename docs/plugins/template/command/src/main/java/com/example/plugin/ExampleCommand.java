package com.example.plugin;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.Appliance;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;

/** Prints the URLs of the members in the form that {@code ETCDCTL_ENDPOINTS} takes. */
@Component(configurationPid = "com.example.plugin")
@Designate(ocd = ExampleCommand.Config.class)
@CommandSpec(
    name = "example",
    summary = "prints the client URLs of the members",
    flags = "--healthy: leaves out the members that are not healthy")
public final class ExampleCommand implements Command {
  /** The settings, which operators change with {@code e2d config set}. */
  @ObjectClassDefinition
  public @interface Config {
    String separator() default ",";
  }

  private final Appliance appliance;
  private final String separator;

  @Activate
  public ExampleCommand(@Reference Appliance appliance, Config config) {
    this.appliance = appliance;
    this.separator = config.separator();
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    List<String> urls = urls(appliance.members(), call.has("--healthy"));
    return new CommandResult<>(urls, (all, layout) -> String.join(separator, all));
  }

  /** A member that has not started has no URL yet. */
  static List<String> urls(List<MemberView> members, boolean onlyHealthy) {
    return members.stream()
        .filter(member -> !onlyHealthy || member.status() == MemberView.Status.HEALTHY)
        .map(MemberView::clientUrl)
        .filter(url -> !url.isEmpty())
        .toList();
  }
}
