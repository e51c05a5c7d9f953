package sh.crit.e2d.vitals.internal;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.DoctorView;
import sh.crit.e2d.doctor.DoctorText;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.Command;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.CommandSpec.Section;
import sh.crit.e2d.vitals.internal.links.Doctor;

/** Checks the machines of a running cluster and their network. */
@Component
@CommandSpec(
    name = "doctor",
    summary =
        "checks disks, ports, clocks, limits and the backup store; works before the first start",
    section = Section.STATE,
    ownCluster = true)
public final class DoctorCommand implements Command {
  private final Doctor doctor;

  @Activate
  public DoctorCommand(@Reference Doctor doctor) {
    this.doctor = doctor;
  }

  @Override
  public CommandResult<?> run(Call call) throws E2dException {
    return new CommandResult<>(doctor.examine(), DoctorText::of, DoctorView::passed);
  }
}
