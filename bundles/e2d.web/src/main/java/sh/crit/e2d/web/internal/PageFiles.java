package sh.crit.e2d.web.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files of the status page, which are resources of this OSGi bundle. */
final class PageFiles {
  private static final Pattern NAME =
      Pattern.compile("/([a-z][\\w-]*(?:\\.min)?\\.(html|css|js|svg))");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  private PageFiles() {}

  /** Returns the file for a request path; empty if there is none. */
  static Optional<WebResponse> at(String path) throws IOException {
    Matcher name = NAME.matcher(path.equals("/") ? "/index.html" : path);
    if (!name.matches()) {
      return Optional.empty();
    }
    try (InputStream file = PageFiles.class.getResourceAsStream("/page/" + name.group(1))) {
      return file == null
          ? Optional.empty()
          : Optional.of(
              new WebResponse(
                  WebResponse.OK,
                  TYPES.get(name.group(2)) + "; charset=utf-8",
                  new String(file.readAllBytes(), UTF_8)));
    }
  }
}
