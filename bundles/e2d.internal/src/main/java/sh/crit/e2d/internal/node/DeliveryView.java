package sh.crit.e2d.internal.node;

/**
 * The result of sending an alert.
 *
 * @param receiver the key that configures it, for example {@code alerts.webhook}
 * @param problem why it did not take the alert, one line; empty if it did
 */
public record DeliveryView(String receiver, String problem) {}
