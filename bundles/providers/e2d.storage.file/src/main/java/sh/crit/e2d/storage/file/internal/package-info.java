/** Stores backups as files in a directory. */
package sh.crit.e2d.storage.file.internal;
