package sh.crit.e2d.spi.storage;

import java.util.Objects;
import java.util.Optional;

/**
 * A precondition for an upload, about the object that currently has the target name.
 *
 * @param absent whether there must be no object with that name
 * @param version the {@link StoredObject#version} that the existing object must have, if any
 */
public record Condition(boolean absent, Optional<String> version) {
  /** No condition: an existing object is replaced. */
  public static final Condition NONE = new Condition(false, Optional.empty());

  /** There must be no object. */
  public static final Condition ABSENT = new Condition(true, Optional.empty());

  public Condition {
    Objects.requireNonNull(version, "version");
  }

  /** The existing object must not have changed. */
  public static Condition unchanged(StoredObject object) {
    return new Condition(false, Optional.of(object.version()));
  }

  /** Whether the condition holds for the existing object. */
  public boolean holds(Optional<StoredObject> there) {
    return absent
        ? there.isEmpty()
        : version.isEmpty() || there.map(StoredObject::version).equals(version);
  }
}
