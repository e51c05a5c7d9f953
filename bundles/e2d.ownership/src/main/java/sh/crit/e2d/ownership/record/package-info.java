/** The owner's record in a backup store, and the questions and answers in it. */
package sh.crit.e2d.ownership.record;
