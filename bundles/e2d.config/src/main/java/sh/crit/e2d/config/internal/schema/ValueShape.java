package sh.crit.e2d.config.internal.schema;

/** The form that a value must have in its source, before it is interpreted. */
public enum ValueShape {
  /** Text. Unquoted numbers, booleans and dates are refused, because they are seldom intended. */
  TEXT,
  /** A scalar with its own syntax: durations, addresses, and words that may look like booleans. */
  LITERAL,
  /** Text that is used verbatim, including all quotes and spaces. */
  SECRET,
  /** A whole number. */
  NUMBER,
  /** A boolean. */
  FLAG,
  /** A list of {@link #TEXT}. */
  LIST,
  /** A map whose names and values are both {@link #TEXT}. */
  PAIRS,
  /** A map whose values are each a {@link #LITERAL}: numbers and booleans are taken as written. */
  OPTIONS,
  /** A map whose values are each a {@link #SECRET}. Nested names are joined by dots. */
  SETTINGS;

  /** Whether a value of this shape is a map. */
  public boolean hasEntries() {
    return this == PAIRS || this == OPTIONS || this == SETTINGS;
  }
}
