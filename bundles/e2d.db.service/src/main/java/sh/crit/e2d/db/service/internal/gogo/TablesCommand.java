package sh.crit.e2d.db.service.internal.gogo;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.felix.service.command.Function;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.TableInfo;
import sh.crit.e2d.db.service.internal.osgi.DbComponent;
import sh.crit.e2d.db.service.internal.osgi.DbConfig;

/** {@code e2db:tables}: lists the tables with their fields and indexes. */
@Component(
    service = Function.class,
    configurationPid = "sh.crit.e2d.db",
    configurationPolicy = ConfigurationPolicy.REQUIRE,
    property = {
      "osgi.command.scope=e2db",
      "osgi.command.function=tables",
      "service.description=lists the tables of e2db"
    })
public final class TablesCommand extends DbCommand {
  private static final List<String> TITLES =
      List.of("TABLE", "ROWS", "KEY", "INDEXES", "ENCRYPTED");

  @Activate
  public TablesCommand(DbConfig config) {
    this(DbComponent.settings(config));
  }

  TablesCommand(E2dbConfig config) {
    super(config, "e2db:tables", 0);
  }

  @Override
  String answer(E2db db, CommandArguments arguments) {
    if (!arguments.words().isEmpty()) {
      throw wrong("unknown argument '" + arguments.words().get(0) + "'");
    }
    List<TableInfo> tables = db.tables();
    if (arguments.json()) {
      return DocumentText.array(tables.stream().map(table -> document(db, table)).toList());
    }
    List<List<String>> rows = new ArrayList<>(List.of(TITLES));
    tables.forEach(table -> rows.add(row(db, table)));
    return text(rows);
  }

  private static Map<String, Object> document(E2db db, TableInfo table) {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("table", table.name());
    document.put("rows", db.documents(table.name()).count());
    document.put("version", (long) table.version());
    document.put("codec", table.codec());
    document.put("key", table.key());
    document.put("fields", table.fields());
    document.put("encrypted", table.encrypted());
    document.put("indexes", table.indexes());
    document.put("building", table.building());
    return document;
  }

  private static List<String> row(E2db db, TableInfo table) {
    return List.of(
        table.name(),
        Long.toString(db.documents(table.name()).count()),
        words(table.key()),
        words(List.copyOf(table.indexes().keySet())),
        table.encrypted().contains("*") ? "all" : words(table.encrypted()));
  }

  private static String words(List<String> names) {
    return names.isEmpty() ? "-" : String.join(",", names);
  }

  private static String text(List<List<String>> rows) {
    int[] widths = new int[TITLES.size()];
    for (List<String> row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    return rows.stream().map(row -> line(row, widths)).collect(Collectors.joining("\n"));
  }

  private static String line(List<String> row, int[] widths) {
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < widths.length; i++) {
      line.append(row.get(i)).append(" ".repeat(widths[i] - row.get(i).length() + 2));
    }
    return line.toString().stripTrailing();
  }
}
