/** Whether a cluster continues the history of backups, and where its next backup goes. */
package sh.crit.e2d.ownership.history;
