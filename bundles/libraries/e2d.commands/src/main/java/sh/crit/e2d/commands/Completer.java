package sh.crit.e2d.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.command.Call;

/**
 * Computes tab completions, for the shell of a node and for the shells of the operating system.
 *
 * @param arguments returns the arguments that a command itself suggests
 */
public record Completer(CommandCatalog catalog, Function<Call, List<String>> arguments) {

  /** A word that may come next, with its line of help. */
  public record Offer(String word, String help) {}

  /**
   * The completions at the cursor.
   *
   * @param path whether the name of a file or a directory may come next
   */
  public record Offers(List<Offer> words, boolean path) {}

  /**
   * Returns the completions of the word at the cursor.
   *
   * @param before the words before that word, starting with the command's name
   */
  public Offers complete(List<String> before, String begun) {
    Offers all;
    try {
      all =
          begun.matches("--[^=]+=.*")
              ? joined(before, begun)
              : after(before, begun.startsWith("-"));
    } catch (E2dException e) {
      return new Offers(List.of(), false);
    }
    return new Offers(
        all.words().stream().filter(offer -> offer.word().startsWith(begun)).toList(), all.path());
  }

  /** Returns the name of the command that these words start with; empty if there is none. */
  public String command(List<String> words) {
    try {
      return CommandParser.partial(catalog, words).name();
    } catch (E2dException e) {
      return "";
    }
  }

  /** Returns the completions of {@code --flag=value}. Each includes the flag. */
  private Offers joined(List<String> before, String begun) {
    String flag = begun.substring(0, begun.indexOf('='));
    String value = catalog.anyFlag(flag, command(before)).map(Flag::value).orElse("");
    List<String> words = Flag.choices(value).stream().map(choice -> flag + "=" + choice).toList();
    return new Offers(plain(words), Flag.isPath(value));
  }

  private Offers after(List<String> before, boolean flags) throws E2dException {
    if (!before.isEmpty() && before.get(before.size() - 1).startsWith("-")) {
      String name = command(before.subList(0, before.size() - 1));
      String value =
          catalog.anyFlag(before.get(before.size() - 1), name).map(Flag::value).orElse("");
      if (!value.isEmpty()) {
        return new Offers(plain(Flag.choices(value)), Flag.isPath(value));
      }
    }
    Call call = CommandParser.partial(catalog, before);
    if (call.name().isEmpty() || (call.name().equals("help") && call.arguments().isEmpty())) {
      return new Offers(commands(), false);
    } else if (call.name().equals("help") && !flags) {
      String about = Help.withoutScope(String.join(" ", call.arguments()));
      return new Offers(catalog.find(about).map(this::parts).orElse(List.of()), false);
    }
    Declaration command = catalog.find(call.name()).orElseThrow();
    List<Offer> offers = new ArrayList<>();
    String argument = command.argument(call.arguments().size());
    if (flags) {
      catalog.flags(command).stream()
          .filter(flag -> !flag.help().isEmpty())
          .forEach(flag -> offers.add(new Offer(flag.longName(), flag.help())));
    } else if (argument.isEmpty()) {
      offers.addAll(parts(command));
    } else {
      offers.addAll(plain(Flag.choices(argument)));
      offers.addAll(plain(arguments.apply(call)));
    }
    return new Offers(offers, !flags && Flag.isPath(argument));
  }

  private List<Offer> parts(Declaration command) {
    return catalog.parts(command).stream().map(p -> new Offer(p.lastWord(), p.summary())).toList();
  }

  private List<Offer> commands() {
    return catalog.firstWords().stream()
        .map(word -> new Offer(word, catalog.summary(word)))
        .toList();
  }

  private static List<Offer> plain(List<String> words) {
    return words.stream().map(word -> new Offer(word, "")).toList();
  }
}
