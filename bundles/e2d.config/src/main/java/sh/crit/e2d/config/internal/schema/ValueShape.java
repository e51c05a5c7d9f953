package sh.crit.e2d.config.internal.schema;

/** The form that a value must have in its source, before it is interpreted. */
public enum ValueShape {
  /** Text. Unquoted numbers, booleans and dates are refused, because they are seldom intended. */
  TEXT,
  /** A scalar with its own syntax: durations, addresses, and words that may look like booleans. */
  LITERAL,
  /** Text that is taken as it is, with all quotes and spaces. */
  SECRET,
  /** A whole number. */
  NUMBER,
  /** A boolean. */
  FLAG,
  /** A list of {@link #TEXT}. */
  LIST,
  /** Names with values, both {@link #TEXT}. */
  PAIRS,
  /** Names with values, each a {@link #LITERAL}: numbers and booleans are taken as written. */
  OPTIONS,
  /** Names with values, each a {@link #SECRET}. Nested names are joined by dots. */
  SETTINGS;

  /** Whether it has names with values. */
  public boolean hasEntries() {
    return this == PAIRS || this == OPTIONS || this == SETTINGS;
  }
}
