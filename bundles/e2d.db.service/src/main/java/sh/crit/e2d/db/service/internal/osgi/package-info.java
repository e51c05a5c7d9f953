/** The database as a service of the e2d process. */
package sh.crit.e2d.db.service.internal.osgi;
