package sh.crit.e2d.shell.internal.command;

import java.util.AbstractList;
import java.util.List;

/** An answer that is a list. It still knows its command when it is empty. */
public final class CommandResultList extends AbstractList<Object> {
  private final CommandResult<?> answer;
  private final List<?> items;

  /**
   * @param items the answer's value
   */
  public CommandResultList(CommandResult<?> answer, List<?> items) {
    this.answer = answer;
    this.items = items;
  }

  CommandResult<?> answer() {
    return answer;
  }

  @Override
  public Object get(int index) {
    return items.get(index);
  }

  @Override
  public int size() {
    return items.size();
  }
}
