/** The description of a table in etcd. */
package sh.crit.e2d.db.internal.schema;
