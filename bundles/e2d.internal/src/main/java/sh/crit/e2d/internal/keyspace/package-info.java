/** Reports on which etcd keys use the database's space, and on mass deletions of keys. */
package sh.crit.e2d.internal.keyspace;
