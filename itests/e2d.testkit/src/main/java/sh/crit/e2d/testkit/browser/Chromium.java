package sh.crit.e2d.testkit.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import sh.crit.e2d.testkit.net.FreePorts;

/** A headless Chromium from PATH, which reaches loopback only; ended when closed. */
public final class Chromium implements AutoCloseable {
  /** Why a test is skipped. */
  public static final String MISSING =
      "there is no chromium and chromedriver on PATH; Debian's packages are chromium and chromium-driver";

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  public final ChromeDriver driver;

  /**
   * @param profile an empty directory
   */
  public Chromium(Path profile) {
    ChromeOptions options = new ChromeOptions();
    options.setBinary(find("chromium").orElseThrow());
    // Its sandbox does not start for root, nor in most containers.
    options.addArguments(
        "--headless",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-quic",
        "--disable-dev-shm-usage",
        "--no-first-run",
        "--no-proxy-server",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--hide-scrollbars",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.*",
        "--user-data-dir=" + profile);
    options.setAcceptInsecureCerts(true);
    options.setCapability(ChromeOptions.LOGGING_PREFS, Map.of(LogType.BROWSER, "SEVERE"));
    driver =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(find("chromedriver").orElseThrow())
                .usingPort(FreePorts.next())
                .withTimeout(TIMEOUT)
                .build(),
            options);
    driver.manage().timeouts().scriptTimeout(TIMEOUT);
    screen(1200, 900);
  }

  public static boolean isInstalled() {
    return find("chromium").isPresent() && find("chromedriver").isPresent();
  }

  private static Optional<File> find(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
        .map(directory -> new File(directory, program))
        .filter(File::canExecute)
        .findFirst();
  }

  /** Sets the size of the visible part. */
  public void screen(int width, int height) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /**
   * Sets the medium and the colours that the user prefers.
   *
   * @param media {@code screen} or {@code print}
   * @param scheme {@code light} or {@code dark}
   */
  public void emulate(String media, String scheme) {
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of(
            "media",
            media,
            "features",
            List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
  }

  public WebElement element(String selector) {
    return driver.findElement(By.cssSelector(selector));
  }

  public void scrollTo(String selector) {
    driver.executeScript("document.querySelector(arguments[0]).scrollIntoView()", selector);
  }

  /** The visible text of an element; empty if there is none. */
  public String text(String selector) {
    return (String)
        driver.executeScript(
            "const e = document.querySelector(arguments[0]); return e?.checkVisibility() ? e.innerText : ''",
            selector);
  }

  /** Waits until the visible text of an element contains a text, and returns all of it. */
  public String awaitText(String selector, String wanted) {
    return await(selector + " to show " + wanted)
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .until(() -> text(selector), text -> text.contains(wanted));
  }

  /** What axe-core finds wrong with the page, one line each. */
  public List<?> accessibilityViolations() throws IOException {
    try (InputStream axe =
        Objects.requireNonNull(Chromium.class.getResourceAsStream("/axe.min.js"), "axe-core")) {
      driver.executeScript("if (!window.axe) {" + new String(axe.readAllBytes(), UTF_8) + "\n}");
    }
    // The policy of the page forbids axe to load the styles again.
    return (List<?>)
        driver.executeScript(
            "return axe.run({preload: false}).then(result => result.violations.flatMap(rule => rule.nodes.map(node => rule.id + ': ' + node.html + ' ' + node.failureSummary)))");
  }

  /**
   * The errors in the console since the last call, violations of the content security policy among
   * them.
   */
  public List<String> errors() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .map(LogEntry::getMessage)
        .toList();
  }

  /** Saves the page from its top to the end of an element, as PNG. */
  public void screenshot(String last, Path file) throws IOException {
    screenshot("html", last, file);
  }

  /** Saves the page from one element to the end of another, as PNG. */
  public void screenshot(String first, String last, Path file) throws IOException {
    long top =
        (Long)
            driver.executeScript(
                "return Math.max(0, Math.floor(document.querySelector(arguments[0]).getBoundingClientRect().top + scrollY) - 8)",
                first);
    long bottom =
        (Long)
            driver.executeScript(
                "return Math.ceil(document.querySelector(arguments[0]).getBoundingClientRect().bottom + scrollY) + 8",
                last);
    Map<String, Object> clip =
        Map.of(
            "x",
            0,
            "y",
            top,
            "width",
            driver.executeScript("return innerWidth"),
            "height",
            bottom - top,
            "scale",
            1);
    Object png =
        driver
            .executeCdpCommand(
                "Page.captureScreenshot", Map.of("clip", clip, "captureBeyondViewport", true))
            .get("data");
    Files.write(file, Base64.getDecoder().decode((String) png));
  }

  @Override
  public void close() {
    driver.quit();
  }
}
