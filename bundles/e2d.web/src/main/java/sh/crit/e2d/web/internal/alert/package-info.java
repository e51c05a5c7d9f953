/** Sends one alert for each lasting change of the cluster's state, to a webhook and a command. */
package sh.crit.e2d.web.internal.alert;
