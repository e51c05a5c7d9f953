/**
 * Writes a database from a backup and the changes after it, without an etcd.
 *
 * <p>etcd's bucket {@code key} is a log of records, sorted by revision. Each change is one more
 * record at its end. The writer reads the backup once to index the latest record of each key,
 * checks each change against that index, and keeps its record in a temporary file. At the end it
 * copies the records of both, or only the latest ones, into a new file.
 */
package sh.crit.e2d.etcd.restore.internal.writer;
