package sh.crit.e2d.discovery.digitalocean.internal;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import sh.crit.e2d.spi.discovery.MachineCensus;

/**
 * Translates the machine IDs that were made with another token.
 *
 * <p>An ID is {@code NUMBER@SCOPE}, and the scope may be a hash of the token. The API also reports
 * a droplet as missing to a token of another team, so an old scope counts only if it provably
 * belongs to this team. A droplet's number is unique and the droplet never changes its team, so two
 * scopes belong to one team if the same number appears with both.
 */
final class DropletIds {
  private DropletIds() {}

  /**
   * Maps each ID that belongs to this team to one with the scope of a listed droplet.
   *
   * @param listed the IDs of the droplets that the current token lists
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
