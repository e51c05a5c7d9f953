/** Sends each lasting change once, to a webhook and a command. */
package sh.crit.e2d.web.internal.alert;
