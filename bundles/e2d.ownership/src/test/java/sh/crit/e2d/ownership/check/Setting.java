package sh.crit.e2d.ownership.check;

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
  PARTITIONED("m", "5 TICK");

  private final String third;
  private final String schedule;

  Setting(String third, String schedule) {
    this.third = third;
    this.schedule = schedule;
  }

  World create(Mistake mistake) {
    World world = new World().with(third);
    Step.parse(schedule).forEach(world::play);
    world.mistake = mistake;
    world.faults = 0;
    return world;
  }
}
