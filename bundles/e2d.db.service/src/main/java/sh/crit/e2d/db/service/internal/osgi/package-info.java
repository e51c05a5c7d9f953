/** Provides e2db as an OSGi service in the e2d process. */
package sh.crit.e2d.db.service.internal.osgi;
