package sh.crit.e2d.web.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.openqa.selenium.interactions.Actions;
import sh.crit.e2d.internal.health.Cause;
import sh.crit.e2d.internal.operation.PastOperationView;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.testkit.browser.Chromium;
import sh.crit.e2d.testkit.net.FreePorts;

/** The page in a real browser, with a fake e2d process whose names and reasons are markup. */
@Tag("long")
class StatusPageTest {
  private static final String MARKUP =
      "<img src=x onerror=window.attacked=true>\"'</script>\n\ndata: x";

  @SuppressWarnings("TimeInStaticInitializer") // The calendar ends at the real date.
  private static final Instant TODAY = Instant.now().truncatedTo(ChronoUnit.DAYS);

  private static final Instant YESTERDAY = TODAY.minus(Duration.ofHours(12)).plusMillis(500);

  @TempDir static Path profile;
  private static Chromium browser;

  @TempDir Path dir;
  private final FakeSources sources = new FakeSources(MARKUP);
  private final Map<String, Object> config = Map.of("port", FreePorts.next());
  private WebService service;

  @BeforeAll
  static void startBrowser() {
    assumeTrue(Chromium.isInstalled(), Chromium.MISSING);
    browser = new Chromium(profile);
  }

  @AfterAll
  static void endBrowser() {
    if (browser != null) {
      browser.close();
    }
  }

  @BeforeEach
  void open() throws Exception {
    sources.store.stored =
        List.of(
            FakeStore.backup(MARKUP, TODAY, 9, TODAY.toString(), ""),
            FakeStore.backup("damaged", YESTERDAY.plusSeconds(60), 6, "", MARKUP),
            FakeStore.backup("older", YESTERDAY, 5, "", ""));
    service = WebConfigs.start(config, dir, sources, Optional.empty());
    browser.screen(1200, 900);
    browser.emulate("screen", "light");
    browser.errors();
    browser.driver.get(service.page().url());
    browser.awaitText("#calendar", "2×");
    browser.awaitText("#events", "restart");
    browser.awaitText("#backups", "Newest verified");
  }

  @AfterEach
  void close() {
    browser.driver.get("about:blank");
    service.close();
  }

  @Test
  void namesAndReasonsStayText() {
    String shown = MARKUP.substring(0, MARKUP.indexOf('\n'));
    browser.element("#more").click();
    browser.element("summary").click();

    for (String part :
        List.of(
            "#sentence",
            "#advice",
            "#members",
            "#warnings",
            "#plan",
            "#facts",
            "#events",
            "#backups")) {
      assertTrue(browser.text(part).contains(shown), part + ": " + browser.text(part));
    }
    assertEquals("systemctl start e2d", browser.text("#advice code"));
    assertEquals(
        List.of(0L, false),
        browser.driver.executeScript(
            "return [document.querySelectorAll('main img').length, 'attacked' in window]"));
    assertEquals(List.of(), browser.errors());
  }

  private void lookAtTheKeys() {
    sources.deleteNamespace("<img/src=x>");
    browser.scrollTo("#usage-section");
    browser.awaitText("#treemap", "shops");
    browser.awaitText("#deletions", "1,204 keys of the namespace «<img/src=x>»");
  }

  @Test
  void mouseAndKeyboardDescendIntoTheDatabaseWhoseKeysStayText() {
    assertEquals(List.of(), sources.usage.asked, "nothing is counted before somebody looks");
    lookAtTheKeys();
    assertEquals("e2d undelete --namespace <img/src=x>", browser.text("#deletions code"));
    assertTrue(browser.text("#busiest").contains("12.5"));
    assertEquals(
        List.of(50L, 30L, 15L, 5L),
        browser.driver.executeScript(
            "const area = e => e.offsetWidth * e.offsetHeight;"
                + " return [...document.querySelectorAll('.tile')].map(e => Math.round(100 * area(e) / area(e.parentNode)))"));

    browser.element(".tile:nth-child(2)").click();
    browser.awaitText("#crumbs", FakeUsage.ODD);
    browser.awaitText("#usage-total", "100 keys");
    new Actions(browser.driver).sendKeys(Keys.TAB, Keys.ENTER).perform();
    browser.awaitText("#usage-total", "100 keys");
    assertTrue(sources.usage.asked.contains(FakeUsage.ODD + "shops/"));

    new Actions(browser.driver).sendKeys(Keys.ESCAPE, Keys.ESCAPE).perform();
    assertEquals("All keys", browser.text("#crumbs"));
    assertTrue(browser.text(".tile:focus").startsWith(FakeUsage.ODD));
    assertEquals(List.of(), browser.errors());
  }

  @Test
  void anOpenPageLosesTheNamesWhenTheyAreHidden() throws IOException {
    lookAtTheKeys();
    browser.element(".tile").click();
    service.close();
    service =
        WebConfigs.start(
            Map.of("port", config.get("port"), "keyNames", false), dir, sources, Optional.empty());

    browser.awaitText("#usage-total", "Names are hidden");
    browser.awaitText("#deletions", "namespace «hidden»");
    assertEquals("e2d deletions", browser.text("#deletions code"));
    assertFalse(browser.driver.getPageSource().contains("shop"));
  }

  @Test
  void thePolicyForbidsMarkupFromScripts() {
    assertEquals(
        "TypeError",
        browser.driver.executeScript(
            "try { document.body.innerHTML = '<b>'; return 'allowed' } catch (e) { return e.name }"));
  }

  @Test
  void membersShowTheirRoleLagAndFigures() {
    String leader = browser.awaitText("[data-role=leader]", "1.98 ms");

    for (String words :
        List.of("n1", "serving", "3.5.30", "4 KiB of 1 MiB", "3 KiB", "7, 7 behind")) {
      assertTrue(leader.contains(words), words + " in " + leader);
    }
    assertTrue(browser.text("#members").contains("2 revisions behind"), browser.text("#members"));
    assertTrue(browser.text(".card.down").contains("unreachable"), browser.text(".card.down"));
    assertTrue(browser.text("#certificates").contains("2030-01-01"));
    assertTrue(browser.text("#certificates").contains("client <b>gateway</b>"));
    assertTrue(
        browser.text("#versions").contains("No upgrade is known"), browser.text("#versions"));
  }

  @Test
  void aStandbyShowsWhomItFollowsAndAPrimaryItsStandby() throws Exception {
    assertEquals("", browser.text("#standby-section"));

    reopen(
        new StandbyView(StandbyView.Role.STANDBY, "s3://east", 70, 12, 3.2, "standby", "", false));
    String standby = browser.awaitText("#standby", "12 revisions, 3 s");
    assertTrue(standby.matches("(?s).*Replicates from\\s+s3://east.*"), standby);

    reopen(
        new StandbyView(
            StandbyView.Role.PRIMARY, "s3://west", 0, 0, 0, "with a standby", "", false));
    String primary = browser.awaitText("#standby", "s3://west");
    assertTrue(primary.contains("with a standby") && !primary.contains("Lag"), primary);
  }

  @Test
  void showsARestoreAndWhatTheNextOneWouldTake() {
    assertEquals("", browser.text("#progress-section"));
    sources.restore();
    browser.awaitText("#progress", "<img src=x");
    browser.awaitText(
        "#backups", "any point in time from 2026-01-01 00:00:00 to 2026-01-02 00:00:00");
    browser.awaitText("#backups", "about 42 s with 2 KiB of changes");
    browser.awaitText("#backups", "1 KiB uploaded, 2 KiB downloaded, 7 requests; without n3");
  }

  private void reopen(StandbyView view) throws Exception {
    sources.standby = Optional.of(view);
    service.close();
    service = WebConfigs.start(config, dir, sources, Optional.empty());
    browser.driver.get(service.page().url());
  }

  @Test
  void theRpoIsOnTopAndAFailingStoreQualifiesTheRestoreCommand() {
    browser.awaitText("#assessment", "7 s: the age of the oldest write that is not backed up");
    assertFalse(browser.text("#restore-commands").contains("later writes"));

    sources.store.state =
        new Snapshots.State(
            "file:///b",
            null,
            "gone",
            "",
            "",
            "",
            "",
            1,
            "",
            Optional.of(Cause.BACKUP_FAILING),
            Duration.ZERO,
            List.of());
    browser.awaitText("#restore-commands", "may hold later writes");
  }

  @Test
  void eachStoreHasItsRpoAndItsSummary() {
    sources.addFailingStore();

    browser.awaitText("#assessment", "file:///b: 7 s; far://c: 70 s");
    browser.awaitText("#secondary", "it is full");
    assertFalse(browser.text("#backups").contains("it is full"));
  }

  @Test
  void aMassDeletionIsOnTopUntilItsUndeleteReplacesTheCommand() {
    sources.deleteNamespace("shop");
    browser.awaitText("#deletions code", "e2d undelete --namespace shop");
    assertTrue(browser.element("#deletions").getRect().y < browser.element("#members").getRect().y);

    sources.operations =
        List.of(
            new PastOperationView(
                Instant.now().toString(), "undelete «--namespace=shop --at=5»", "done"));
    browser.awaitText("#deletions", "Undeleted at");
    assertFalse(browser.text("#deletions").contains("e2d undelete"));
  }

  @Test
  void theKeyboardReachesEverything() {
    lookAtTheKeys();
    String controls =
        "[...document.querySelectorAll('a, button, input, select, summary')].filter(each => each.checkVisibility())";
    Set<Object> all =
        Set.copyOf(
            (List<?>)
                browser.driver.executeScript(
                    "return " + controls + ".map(each => each.id || each.tagName)"));
    Set<Object> reached = new HashSet<>();
    String yesterday = "day-" + YESTERDAY.toString().substring(0, 10);

    // The field for the time takes a key for each of its parts.
    for (int i = 0; i < all.size() + 10 && !reached.containsAll(all); i++) {
      new Actions(browser.driver).sendKeys(Keys.TAB).perform();
      Object focused =
          browser.driver.executeScript(
              "return document.activeElement.id || document.activeElement.tagName");
      if (reached.add(focused) && Set.of(yesterday, "SUMMARY", "copy-restore").contains(focused)) {
        new Actions(browser.driver).sendKeys(Keys.ENTER).perform();
      }
    }

    assertEquals(all, reached);
    assertTrue(all.size() >= 10, all.toString());
    assertFalse(browser.text("#facts").isEmpty());
    browser.awaitText("#copied", "e2d restore --at " + YESTERDAY.plusMillis(60_500));
    assertTrue(
        browser.text("#restore-commands").contains("12:00:00"),
        "the damaged backup is passed over");
  }

  @Test
  void axeFindsNothingInLightOrDarkOrOnAPhone() throws IOException {
    lookAtTheKeys();
    browser.element("summary").click();
    assertEquals(List.of(), browser.accessibilityViolations());

    browser.emulate("screen", "dark");
    browser.screen(320, 640);
    assertEquals(
        "rgb(17, 21, 27)",
        browser.driver.executeScript("return getComputedStyle(document.body).backgroundColor"));
    assertEquals(List.of(), browser.accessibilityViolations());
    assertEquals(320L, browser.driver.executeScript("return document.documentElement.scrollWidth"));
  }

  @Test
  void aPrintHasAllEventsAndNoControls() {
    assertFalse(browser.text("#events").contains("restart 0"), browser.text("#events"));

    browser.emulate("print", "dark");
    browser.driver.executeScript("dispatchEvent(new Event('beforeprint'))");

    assertTrue(browser.text("#events").contains("restart 0"));
    assertEquals("", browser.text("#copy-advice"));
    assertEquals(
        "rgb(27, 34, 44)",
        browser.driver.executeScript("return getComputedStyle(document.body).color"));
  }

  @Test
  void allFilesComeFromTheNodeAndHaveAtMost150Kilobytes() {
    String files =
        "return performance.getEntries().filter(each => each.transferSize && !/(history|events)$/.test(each.name))";

    assertEquals(
        List.of(),
        browser.driver.executeScript(
            files + ".map(each => each.name).filter(url => !url.startsWith(location.origin))"));
    long bytes =
        (Long)
            browser.driver.executeScript(
                files + ".reduce((sum, each) => sum + each.transferSize, 0)");
    assertTrue(bytes > 20_000 && bytes <= 150_000, bytes + " bytes");
  }

  @Test
  void aLostNodeIsToldAndFoundAgain() throws IOException {
    service.close();
    browser.awaitText("#offline", "This node does not answer");

    assertEquals(
        true,
        browser.driver.executeScript(
            "scrollTo(0, 2000); return document.getElementById('offline').getBoundingClientRect().top >= 0"));

    FakeSources restarted = new FakeSources("n2");
    restarted.sampling.acquireUninterruptibly();
    service = WebConfigs.start(config, dir, restarted, Optional.empty());
    browser.awaitText("#offline", "it may be starting");
    restarted.sampling.release();

    browser.awaitText("#sentence", "n2 is unreachable");
    assertEquals("", browser.text("#offline"));
  }

  @Test
  void anUnhealthyMemberIsOnTopOnItsCardAndInTheTimeLine() {
    sources.fallUnhealthy();
    browser.awaitText("#sentence", "Degraded: n1 syncs slower than <img");
    String card = browser.awaitText("[data-role=leader]", "850 ms");
    for (String words : List.of("unhealthy", "slower than <img", "40 % of 1 GiB", "Zone <b>a")) {
      assertTrue(card.contains(words), words + " in " + card);
    }
    browser.awaitText("#events", "problem");
    assertEquals(List.of(), browser.errors());
  }
}
