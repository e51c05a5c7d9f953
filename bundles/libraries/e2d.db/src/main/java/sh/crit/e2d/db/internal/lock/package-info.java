/** Locks and elections: queues of keys that are bound to leases. */
package sh.crit.e2d.db.internal.lock;
