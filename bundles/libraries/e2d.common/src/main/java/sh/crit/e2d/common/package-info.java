/**
 * Shared utilities, in one package for each subject. They do not log, and depend only on the JDK,
 * except that {@code json} needs Gson. Each OSGi bundle embeds the packages that it uses in its own
 * jar. So this module is never installed, and creates no dependencies between bundles.
 */
package sh.crit.e2d.common;
