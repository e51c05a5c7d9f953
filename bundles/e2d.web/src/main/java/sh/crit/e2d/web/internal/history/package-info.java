/** Stores the timelines of the status page in files of bounded size. */
package sh.crit.e2d.web.internal.history;
