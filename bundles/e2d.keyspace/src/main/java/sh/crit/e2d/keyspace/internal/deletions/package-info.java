/** Distinguishes mass deletions from ordinary churn, and keeps a list of them. */
package sh.crit.e2d.keyspace.internal.deletions;
