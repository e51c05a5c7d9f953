/**
 * A step of the build that replaces {@code invokedynamic} in the appliance's jars with ordinary
 * classes and methods.
 *
 * <p>Java generates a class for each lambda when it is first used, and several for a record's
 * {@code equals} and {@code hashCode}. Its class archives keep none of them for the class loaders
 * of bundles, so every start would generate a thousand classes again. Ordinary classes are
 * archived.
 *
 * <p>Afterwards each evaluation of a lambda makes a new object, also if it captures nothing. The
 * language allows that, but only the tests of whole appliances run such code.
 */
package sh.crit.e2d.desugar;
