/** Filters, plans and their execution. */
package sh.crit.e2d.db.internal.query;
