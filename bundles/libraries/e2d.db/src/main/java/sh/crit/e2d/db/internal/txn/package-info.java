/** Transactions. */
package sh.crit.e2d.db.internal.txn;
