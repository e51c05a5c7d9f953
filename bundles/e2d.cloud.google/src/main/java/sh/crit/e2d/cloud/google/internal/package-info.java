/** Discovery and storage in Google Cloud. */
package sh.crit.e2d.cloud.google.internal;
