/**
 * Shared functions, in one package for each subject. They need only Java, except that {@code json}
 * needs Gson, and they do not log. Each bundle that uses a package has a copy in its jar, so this
 * module is never installed, and no bundle depends on another one because of it.
 */
package sh.crit.e2d.common;
