package sh.crit.e2d.config.internal.values;

/**
 * The address that is advertised to other machines.
 *
 * @param reason why it was chosen among this machine's addresses
 */
public record AdvertisedAddress(String address, String reason) {}
