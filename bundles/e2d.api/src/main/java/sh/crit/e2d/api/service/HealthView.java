package sh.crit.e2d.api.service;

/**
 * The health of this node. Only e2d creates instances, and later versions may add fields.
 *
 * @param healthy whether every check of {@code e2d health} has passed
 */
public record HealthView(boolean healthy) {}
