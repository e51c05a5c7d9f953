/** The database, put together of its parts. */
package sh.crit.e2d.db.internal;
