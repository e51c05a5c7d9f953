package sh.crit.e2d.config.internal.schema;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * Reads the OSGi Metatype documents of a plugin. The Metatype service cannot be used, because the
 * command line has no OSGi framework, and a node needs them before its plugins are installed.
 */
public final class MetatypeReader {
  /** The folder of these documents in a bundle. */
  public static final String FOLDER = "OSGI-INF/metatype/";

  private static final int MAX_BYTES = 1 << 20;
  private static final Pattern RESERVED =
      Pattern.compile("(sh\\.crit\\.e2d|org\\.apache\\.felix)\\..*|");

  private MetatypeReader() {}

  /**
   * Returns the settings of the PIDs that the document designates, except for e2d's own.
   *
   * @throws IOException if the input is not a valid Metatype document
   */
  public static List<PluginSetting> read(InputStream in) throws IOException {
    List<PluginSetting> all = new ArrayList<>();
    try {
      DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultNSInstance();
      factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
      DocumentBuilder parser = factory.newDocumentBuilder();
      parser.setErrorHandler(new DefaultHandler());
      Element root =
          parser.parse(new ByteArrayInputStream(in.readNBytes(MAX_BYTES))).getDocumentElement();
      for (Element designate : below(root, "Designate")) {
        String pid = designate.getAttribute("pid");
        if (!RESERVED.matcher(pid).matches() && !designate.hasAttribute("factoryPid")) {
          attributes(root, designate).forEach(each -> all.add(setting(pid, each)));
        }
      }
    } catch (ParserConfigurationException | SAXException | NumberFormatException e) {
      throw new IOException(e.getMessage(), e);
    }
    return all;
  }

  private static Stream<Element> attributes(Element root, Element designate) {
    List<String> ids =
        below(designate, "Object").stream().map(o -> o.getAttribute("ocdref")).toList();
    return below(root, "OCD").stream()
        .filter(definition -> ids.contains(definition.getAttribute("id")))
        .flatMap(definition -> below(definition, "AD").stream());
  }

  private static PluginSetting setting(String pid, Element ad) {
    return new PluginSetting(
        pid,
        ad.getAttribute("id"),
        ad.getAttribute("type"),
        value(ad, "cardinality").map(Integer::valueOf).orElse(0),
        // Remove the backslashes with which Metatype escapes commas and spaces in a default.
        value(ad, "default").map(text -> text.replaceAll("\\\\(.)", "$1")),
        !ad.getAttribute("required").equals("false"),
        below(ad, "Option").stream().map(option -> option.getAttribute("value")).toList(),
        limit(ad, "min"),
        limit(ad, "max"));
  }

  private static Optional<BigDecimal> limit(Element ad, String name) {
    return value(ad, name).filter(text -> text.matches("-?\\d+(\\.\\d+)?")).map(BigDecimal::new);
  }

  private static Optional<String> value(Element element, String name) {
    return element.hasAttribute(name) ? Optional.of(element.getAttribute(name)) : Optional.empty();
  }

  private static List<Element> below(Element parent, String name) {
    NodeList found = parent.getElementsByTagNameNS("*", name);
    return IntStream.range(0, found.getLength()).mapToObj(i -> (Element) found.item(i)).toList();
  }
}
