package sh.crit.e2d.keyspace.internal.controlplane;

import sh.crit.e2d.common.text.HumanText;

/** Tests each private key against the certificate with the same name. */
record KeyPairCheck(HostFileSet files, FileFindings findings) {
  /**
   * Checks each pair of NAME.key and NAME.crt, or NAME-key.pem and NAME.pem. A pair without a PEM
   * certificate is skipped, because unrelated files may have such names too.
   */
  void run() {
    int matching = 0;
    for (String path : files.paths().toList()) {
      String partner = path.replaceFirst("\\.key$", ".crt").replaceFirst("-key\\.pem$", ".pem");
      if (partner.equals(path) || !files.text(partner).contains("-----BEGIN CERTIFICATE-----")) {
        continue;
      }
      if (files.text(path).contains("ENCRYPTED")) {
        findings.note(path + " is encrypted and was not tested; keep its passphrase");
      } else if (PemKeyMaterial.parse(files.bytes(path))
          .matches(PemKeyMaterial.parse(files.bytes(partner)))) {
        matching++;
      } else {
        findings.fail(path + " does not match " + partner);
      }
    }
    if (matching > 0) {
      findings.note(
          HumanText.count(
              matching,
              "private key matches its certificate",
              "private keys match their certificates"));
    }
  }
}
