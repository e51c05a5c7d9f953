/** The keys that encrypt and decrypt backups, and the choice among them during a rotation. */
package sh.crit.e2d.snapshot.internal.keys;
