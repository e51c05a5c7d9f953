package sh.crit.e2d.cloud.azure.internal;

import java.io.IOException;
import java.io.StringReader;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;
import sh.crit.e2d.common.files.SavedText;
import sh.crit.e2d.spi.storage.HttpStore;
import sh.crit.e2d.spi.storage.StoredObject;

/** Parses Azure's descriptions of blobs. Invalid input causes a runtime exception. */
final class BlobListing {
  static final int PAGE_SIZE = 1000;

  /**
   * The properties of a listed blob that reveal the settings of its storage account.
   *
   * @param defaultTier whether the blob's access tier is the account's default
   * @param remainingDays the days until a soft-deleted blob is removed; empty for other blobs
   */
  record Sample(
      String name,
      Instant modified,
      String tier,
      boolean defaultTier,
      Optional<Integer> remainingDays) {}

  private BlobListing() {}

  /**
   * Creates an object whose version is the blob's ETag, without the quotes that it has in headers.
   */
  static StoredObject object(String key, long size, String modified, String tag) {
    return new StoredObject(key, size, time(modified), tag.replace("\"", ""));
  }

  private static Instant time(String text) {
    return DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from);
  }

  /** Parses a List Blobs response. */
  static HttpStore.Page page(String xml, int pageSize) {
    Element root = parse(xml);
    if (root.getElementsByTagName("Blob").getLength() >= pageSize && !has(root, "NextMarker")) {
      throw new IllegalArgumentException("a full page does not say whether it is the last");
    }
    List<StoredObject> objects = new ArrayList<>();
    for (Element blob : blobs(root)) {
      long size = Long.parseLong(text(blob, "Content-Length"));
      objects.add(
          object(text(blob, "Name"), size, text(blob, "Last-Modified"), text(blob, "Etag")));
    }
    return new HttpStore.Page(objects, text(root, "NextMarker"));
  }

  static List<Sample> samples(String xml) {
    return blobs(parse(xml)).stream().map(BlobListing::sample).toList();
  }

  private static Sample sample(Element blob) {
    return new Sample(
        text(blob, "Name"),
        time(text(blob, "Last-Modified")),
        text(blob, "AccessTier"),
        text(blob, "AccessTierInferred").equals("true"),
        Optional.of(text(blob, "RemainingRetentionDays"))
            .filter(days -> !days.isEmpty())
            .map(Integer::valueOf));
  }

  /** Returns the listed blobs, without the directories of a hierarchical namespace. */
  private static List<Element> blobs(Element root) {
    if (!root.getTagName().equals("EnumerationResults") || !has(root, "Blobs")) {
      throw new IllegalArgumentException("no list of blobs");
    }
    NodeList all = root.getElementsByTagName("Blob");
    return IntStream.range(0, all.getLength())
        .mapToObj(i -> (Element) all.item(i))
        .filter(blob -> !text(blob, "ResourceType").equals("directory"))
        .toList();
  }

  private static boolean has(Element parent, String name) {
    return parent.getElementsByTagName(name).getLength() > 0;
  }

  private static String text(Element parent, String name) {
    NodeList found = parent.getElementsByTagName(name);
    return found.getLength() == 0 ? "" : found.item(0).getTextContent();
  }

  private static Element parse(String xml) {
    try {
      DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
      factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
      DocumentBuilder parser = factory.newDocumentBuilder();
      // Without an error handler, the parser prints its errors.
      parser.setErrorHandler(new DefaultHandler());
      return parser
          .parse(new InputSource(new StringReader(SavedText.withoutMark(xml))))
          .getDocumentElement();
    } catch (ParserConfigurationException | SAXException | IOException e) {
      throw new IllegalArgumentException("no XML", e);
    }
  }
}
