/** Tells mass deletions from the usual churn, and keeps their list. */
package sh.crit.e2d.keyspace.internal.deletions;
