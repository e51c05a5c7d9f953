/** Conversion of rows to bytes. */
package sh.crit.e2d.db.internal.codec;
