package sh.crit.e2d.testkit.slots;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * How much of the machine a test class needs at its peak. A seat is one running appliance with its
 * etcd, or a like load, such as a browser. A class without this annotation takes one seat, and a
 * class that needs more than the machine has runs alone.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Slots {
  /** A cluster of three. */
  int CLUSTER = 3;

  /** The seats of one CPU, for a test that computes or builds. */
  int CPU = 2;

  /** The whole machine, however large it is. */
  int ALONE = Integer.MAX_VALUE;

  /** The number of seats. */
  int value();
}
