package sh.crit.e2d.db.service.internal.gogo;

import java.util.List;
import org.apache.felix.service.command.Function;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.service.internal.osgi.DbComponent;
import sh.crit.e2d.db.service.internal.osgi.DbConfig;

/** {@code e2db:get TABLE KEY…}: prints one row. */
@Component(
    service = Function.class,
    configurationPid = "sh.crit.e2d.db",
    configurationPolicy = ConfigurationPolicy.REQUIRE,
    property = {
      "osgi.command.scope=e2db",
      "osgi.command.function=get",
      "service.description=prints one row of a table"
    })
public final class GetCommand extends DbCommand {
  @Activate
  public GetCommand(DbConfig config) {
    this(DbComponent.settings(config));
  }

  GetCommand(E2dbConfig config) {
    super(config, "e2db:get TABLE KEY...", 2);
  }

  @Override
  String answer(E2db db, CommandArguments arguments) throws CommandFailure {
    List<String> words = arguments.words();
    String[] key = words.subList(1, words.size()).toArray(String[]::new);
    return db.documents(words.get(0))
        .get(key)
        .map(DocumentText::line)
        .orElseThrow(() ->
            new CommandFailure(
                words.get(0) + " has no row with the key " + String.join(" ", key), null));
  }
}
