/** Query filters, query plans, and the execution of those plans. */
package sh.crit.e2d.db.internal.query;
