/** PEM files and TLS. Uses only Java, SLF4J and e2d.common, so that every bundle can embed it. */
package sh.crit.e2d.transport.tls;
