package sh.crit.e2d.ownership.check;

import java.util.stream.Stream;

/**
 * Where the check begins. Each setting has production on machine a, and an empty machine b with a
 * discovery of its own, such as a test node or a second site.
 */
enum Setting {
  /** The empty machine n has production in its discovery, but cannot reach it. */
  HEALTHY("n", "5 TICK"),
  /** Production was lost an hour ago, and b has restored it. */
  REPLACED("n", "5 TICK, a POWER_OFF, b POWER_ON, 20 TICK, HOUR"),
  /** Machine m is a member of production that is cut off from the majority. */
  PARTITIONED("m", "5 TICK"),
  /** As HEALTHY, with two stores. */
  PAIRED("first offSite", "first offSite", "5 TICK"),
  /** Production was lost an hour ago, when its first store lacked the last write. */
  PAIRED_LOST("first offSite", "first offSite", "5 TICK, a CUT_OFF_STORE, TICK, a POWER_OFF, HOUR"),
  /** Production's site was lost an hour ago, and b has restored it without the first store. */
  PAIRED_REPLACED(
      "first offSite",
      "first offSite",
      "5 TICK, a POWER_OFF, b BOOT_WITHOUT_STORE, b CHOOSE_SECONDARY, 20 TICK, HOUR"),
  /** The same, but b has only the second store. */
  REPLACED_OFF_SITE(
      "first offSite",
      "offSite",
      "5 TICK, a POWER_OFF, b POWER_ON, b CHOOSE_BACKUP, 20 TICK, HOUR"),
  /** Machine b is for staging. It has its own first store, and has kept production's second. */
  STAGING("first offSite", "second offSite", "5 TICK, b POWER_ON, TICK");

  private final String third;
  private final String stores;
  private final String ofB;
  private final String schedule;

  Setting(String third, String schedule) {
    this(third, "first", "first", schedule);
  }

  Setting(String stores, String ofB, String schedule) {
    this("n", stores, ofB, schedule);
  }

  Setting(String third, String stores, String ofB, String schedule) {
    this.third = third;
    this.stores = stores;
    this.ofB = ofB;
    this.schedule = schedule;
  }

  /** Returns the settings in which production has two stores, or those in which it has one. */
  static Setting[] with(boolean twoStores) {
    return Stream.of(values())
        .filter(each -> each.stores.contains(" ") == twoStores)
        .toArray(Setting[]::new);
  }

  World create(Mistake mistake) {
    World world = new World().with(third, stores, ofB);
    Step.parse(schedule).forEach(world::play);
    world.mistake = mistake;
    world.faults = 0;
    return world;
  }
}
