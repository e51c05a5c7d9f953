package sh.crit.e2d.commands;

/**
 * The terminal of a client of the control socket.
 *
 * @param type the value of {@code TERM}; empty or {@code dumb} if the client's output is not a
 *     terminal
 * @param columns 0 if unknown, or if the client's output is not a terminal
 * @param rows 0 if unknown
 */
public record TerminalInfo(String type, int columns, int rows) {}
