package sh.crit.e2d.plugins.internal.check;

import java.security.CodeSigner;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.Attributes;

/**
 * The content of a jar, found by reading all of it.
 *
 * @param headers the main attributes of its manifest
 * @param signers the signers of each entry that can be signed; an empty list for unsigned entries
 * @param newestClass the highest major version of its class files; 0 if it has none
 * @param missingApi the parts of e2d's API that its classes use and this e2d version lacks
 */
record JarContent(
    Attributes headers,
    Map<String, List<CodeSigner>> signers,
    int newestClass,
    Set<String> missingApi) {
  String header(String name) {
    return headers.getValue(name);
  }
}
