package sh.crit.e2d.keyspace.internal.past;

import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;

/**
 * Reports which keys were created, changed and deleted, from etcd's own history and from the backup
 * store. May be called from any thread, and an interrupt cancels the call.
 */
public interface KeyHistory {

  /**
   * Lists every change, oldest first. If there are too many, only the newest are listed.
   *
   * @throws E2dException BAD_USAGE; NOT_FOUND for a time outside the history, with the available
   *     range in the message
   */
  ChangesView history(Question question, Consumer<String> progress) throws E2dException;

  /**
   * Lists the keys that differ between two revisions, sorted by key. Fails like {@link #history}.
   */
  ChangesView diff(Question question, Consumer<String> progress) throws E2dException;

  /**
   * The arguments that an operator has typed. Omitted ones are empty.
   *
   * @param values whether the answer includes values
   * @param limit the maximum number of changes to list
   */
  record Question(
      String key,
      String prefix,
      String namespace,
      String resource,
      boolean all,
      String from,
      String to,
      boolean values,
      int limit) {}
}
