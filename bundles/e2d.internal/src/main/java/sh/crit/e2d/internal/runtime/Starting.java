package sh.crit.e2d.internal.runtime;

/** An OSGi service that the launcher registers until it has started all bundles. */
public interface Starting {}
