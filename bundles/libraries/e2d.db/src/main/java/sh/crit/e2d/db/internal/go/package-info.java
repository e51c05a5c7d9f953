/** Reads what e2db for Go has written. */
package sh.crit.e2d.db.internal.go;
