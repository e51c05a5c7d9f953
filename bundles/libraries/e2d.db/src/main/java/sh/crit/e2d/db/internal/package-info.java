/** Assembles the database from its parts. */
package sh.crit.e2d.db.internal;
