/** Control of the local etcd process. */
package sh.crit.e2d.internal.etcd.process;
