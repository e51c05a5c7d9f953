package sh.crit.e2d.api.service;

/**
 * The health of this node. Only e2d creates it, and later versions may add components.
 *
 * @param healthy whether every check of {@code e2d health} has passed
 */
public record HealthView(boolean healthy) {}
