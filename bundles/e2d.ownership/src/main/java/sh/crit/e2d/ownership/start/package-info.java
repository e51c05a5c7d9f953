/** Whether etcd may start. */
package sh.crit.e2d.ownership.start;
