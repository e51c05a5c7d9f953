/** Keys whose order in etcd is the order of the values, and the layout of a namespace. */
package sh.crit.e2d.db.internal.key;
