/** Encodes values as keys that sort like the values, and defines the key layout of a namespace. */
package sh.crit.e2d.db.internal.key;
