/** The files of a node, and records that identify processes. */
package sh.crit.e2d.internal.files;
