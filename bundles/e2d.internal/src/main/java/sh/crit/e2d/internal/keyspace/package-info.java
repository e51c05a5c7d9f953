/** The usage of keys, and mass deletions. */
package sh.crit.e2d.internal.keyspace;
