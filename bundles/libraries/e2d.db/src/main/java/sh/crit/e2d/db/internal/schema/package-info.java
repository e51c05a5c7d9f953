/** The descriptions (schemas) of tables in etcd, and the migration of tables. */
package sh.crit.e2d.db.internal.schema;
