/** Applies changes to the bundles in the OSGi framework, and undoes them. */
package sh.crit.e2d.plugins.internal.deploy;
