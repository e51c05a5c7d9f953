package sh.crit.e2d.common.json;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;

/** The shared Gson instances. Each can read what the others write. */
public final class Gsons {
  public static final Gson COMPACT = new Gson();

  /** Leaves characters such as {@code <} and {@code =} as they are. */
  public static final Gson UNESCAPED = new GsonBuilder().disableHtmlEscaping().create();

  public static final Gson PRETTY = new GsonBuilder().setPrettyPrinting().create();

  private Gsons() {}
}
