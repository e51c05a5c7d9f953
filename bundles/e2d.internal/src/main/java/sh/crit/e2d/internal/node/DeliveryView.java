package sh.crit.e2d.internal.node;

/**
 * The result of sending an alert.
 *
 * @param receiver the configuration key of the receiver, for example {@code alerts.webhook}
 * @param problem why the receiver did not accept the alert, one line; empty if it did
 */
public record DeliveryView(String receiver, String problem) {}
