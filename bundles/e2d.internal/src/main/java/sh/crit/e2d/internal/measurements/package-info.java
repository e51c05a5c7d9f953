/** Measurements that distinguish an unhealthy member from a healthy one. */
package sh.crit.e2d.internal.measurements;
