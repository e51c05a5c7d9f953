package sh.crit.e2d.itests.osgi;

import com.example.greeter.GreetCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import sh.crit.e2d.testkit.osgi.CommandHeaders;

/** Packs {@link GreetCommand} as a plugin, with the descriptions that bnd would write. */
final class GreeterJar {
  private static final String COMPONENT =
      """
      <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0"
          name="com.example.greeter.GreetCommand" configuration-pid="greeter" init="1">
        <service><provide interface="sh.crit.e2d.spi.command.Command"/></service>
        <implementation class="com.example.greeter.GreetCommand"/>
      </scr:component>
      """;
  private static final String METATYPE =
      """
      <metatype:MetaData xmlns:metatype="http://www.osgi.org/xmlns/metatype/v1.2.0">
        <OCD id="config" name="Greeter"><AD id="times" type="Integer" default="1" max="3"/></OCD>
        <Designate pid="greeter"><Object ocdref="config"/></Designate>
      </metatype:MetaData>
      """;

  private GreeterJar() {}

  static InputStream open() throws IOException, ReflectiveOperationException {
    Manifest manifest = new Manifest();
    Map.of(
            "Manifest-Version", "1.0",
            "Bundle-ManifestVersion", "2",
            "Bundle-SymbolicName", "com.example.greeter",
            "Import-Package", "sh.crit.e2d.spi.command",
            "Service-Component", "OSGI-INF/greet.xml",
            "Provide-Capability", CommandHeaders.of(GreetCommand.class))
        .forEach(manifest.getMainAttributes()::putValue);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JarOutputStream jar = new JarOutputStream(bytes, manifest);
        InputStream type = GreetCommand.class.getResourceAsStream("GreetCommand.class")) {
      jar.putNextEntry(new ZipEntry("com/example/greeter/GreetCommand.class"));
      type.transferTo(jar);
      jar.putNextEntry(new ZipEntry("OSGI-INF/greet.xml"));
      jar.write(COMPONENT.getBytes(StandardCharsets.UTF_8));
      jar.putNextEntry(new ZipEntry("OSGI-INF/metatype/config.xml"));
      jar.write(METATYPE.getBytes(StandardCharsets.UTF_8));
    }
    return new ByteArrayInputStream(bytes.toByteArray());
  }
}
