/** The model of a table, which is built from the annotations of a class. */
package sh.crit.e2d.db.internal.model;
