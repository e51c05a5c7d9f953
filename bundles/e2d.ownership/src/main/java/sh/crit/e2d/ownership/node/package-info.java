/** What a node knows about the ownership of its store, and how events change that. */
package sh.crit.e2d.ownership.node;
