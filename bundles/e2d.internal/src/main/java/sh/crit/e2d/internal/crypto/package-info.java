/** Certificates, and the keys that are derived from the cluster's CA. */
package sh.crit.e2d.internal.crypto;
