package sh.crit.e2d.internal.cluster;

import java.util.Optional;

/**
 * The state of the local etcd process.
 *
 * @param running whether it is alive
 * @param pid its process id, 0 if it is not running
 * @param adopted whether an earlier e2d process started it
 * @param sinceNanos when this state began, on e2d's monotonic clock
 * @param lastExit how the last process ended, if this e2d process has seen it
 */
public record EtcdProcessState(
    boolean running, long pid, boolean adopted, long sinceNanos, Optional<EtcdExit> lastExit) {}
