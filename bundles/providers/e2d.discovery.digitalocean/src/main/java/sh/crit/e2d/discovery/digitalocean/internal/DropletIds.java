package sh.crit.e2d.discovery.digitalocean.internal;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import sh.crit.e2d.spi.discovery.MachineCensus;

/**
 * Translates machine IDs that were created with another API token into IDs for the current token.
 *
 * <p>An ID is {@code NUMBER@SCOPE}, where the scope is the droplet's VPC or a hash of the token.
 * The API reports the droplets of other DigitalOcean teams as missing, so an ID is translated only
 * if its scope provably belongs to the current token's team. A droplet's number is unique and its
 * team never changes, so two scopes belong to the same team if the same number appears with both.
 */
final class DropletIds {
  private DropletIds() {}

  /**
   * Maps each ID that provably belongs to the current token's team to the same droplet's ID in a
   * current scope. Other IDs are left out.
   *
   * @param listed the IDs of the droplets that the API lists for the current token
   */
  static Map<String, String> translate(Set<String> ids, List<String> listed) {
    List<String> valid = ids.stream().filter(DropletIds::isValid).toList();
    Set<String> scopes = new HashSet<>(listed.stream().map(DropletIds::scope).toList());
    Map<String, String> byNumber = new HashMap<>();
    listed.forEach(id -> byNumber.put(number(id), id));
    Map<String, String> translated = new HashMap<>();
    int before;
    do {
      before = translated.size();
      for (String id : valid) {
        if (scopes.contains(scope(id)) || byNumber.containsKey(number(id))) {
          scopes.add(scope(id));
          byNumber.putIfAbsent(number(id), MachineCensus.id(scope(listed.get(0)), number(id)));
          translated.put(id, byNumber.get(number(id)));
        }
      }
    } while (translated.size() > before);
    return translated;
  }

  static boolean isValid(String id) {
    return id.matches("[0-9]+@.+");
  }

  static String number(String id) {
    return id.substring(0, id.indexOf('@'));
  }

  private static String scope(String id) {
    return id.substring(id.indexOf('@') + 1);
  }
}
