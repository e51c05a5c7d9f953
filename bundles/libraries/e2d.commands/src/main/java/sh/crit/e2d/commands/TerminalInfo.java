package sh.crit.e2d.commands;

/**
 * The terminal of a client of the control socket.
 *
 * @param type as in {@code TERM}; empty or {@code dumb} if its output is not a terminal
 * @param columns 0 if unknown, or if its output is not a terminal
 * @param rows 0 if unknown
 */
public record TerminalInfo(String type, int columns, int rows) {}
