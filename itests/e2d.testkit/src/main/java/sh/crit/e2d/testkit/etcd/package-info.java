/** The real etcd that tests run against, started without any code of ours. */
package sh.crit.e2d.testkit.etcd;
