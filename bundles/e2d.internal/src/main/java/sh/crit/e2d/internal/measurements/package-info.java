/** Measurements that tell an unhealthy member from a healthy one. */
package sh.crit.e2d.internal.measurements;
