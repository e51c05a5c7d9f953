package sh.crit.e2d.spi.command;

/** The meaning of a piece of text, shown as a colour on terminals. */
public enum TextStyle {
  PLAIN(""),
  STRONG("1"),
  GOOD("32"),
  WARN("33"),
  BAD("1;31");

  private final String code;

  TextStyle(String code) {
    this.code = code;
  }

  /** The parameters of the terminal's "select graphic rendition" sequence, empty for none. */
  String code() {
    return code;
  }
}
