package sh.crit.e2d.core.internal.companion;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Named.named;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.internal.crypto.CertificateView;
import sh.crit.e2d.transport.tls.PemFile;

class CompanionCertificateTest {
  private static final Instant EXPIRY = Instant.parse("2027-02-07T17:11:00Z");
  private static final String CLIENT =
      """
      -----BEGIN CERTIFICATE-----
      MIIBbzCCARagAwIBAgIUMQMs+oW6RGztbtOaAyZQpfKFbj0wCgYIKoZIzj0EAwIw
      DTELMAkGA1UEAwwCY2EwHhcNMjcwMTA4MTcxMTAwWhcNMjcwMjA3MTcxMTAwWjAU
      MRIwEAYDVQQDDAljb21wYW5pb24wWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATS
      nhNwX6KoHFZn914hxUU+O5niMdExuU9OYpq8CJFuZ5Rfv6ZNgIUbJtlGyTSGF40e
      iZu8t/PoawLjDvkleqm9o00wSzAdBgNVHQ4EFgQUNy2Ph12NAH0RRxJTBgq23WvD
      KL8wHwYDVR0jBBgwFoAU6VHi3D6+qiC0jIdAZq1JaBOWWL4wCQYDVR0TBAIwADAK
      BggqhkjOPQQDAgNHADBEAiAWWGHxZc2qj56oeguQdrOTmGenj56/pYkQlVCp2+0I
      +AIgPJbIlS665Hsk52l2C6AiF/dOKqtMq2ewimc65N4fk64=
      -----END CERTIFICATE-----
      """;

  /** The issuer of the client certificate. It is valid for ten years. */
  private static final String CA =
      """
      -----BEGIN CERTIFICATE-----
      MIIBbjCCARWgAwIBAgIUaYhW8co65UKXKZatk0udA+g0sUgwCgYIKoZIzj0EAwIw
      DTELMAkGA1UEAwwCY2EwHhcNMjcwMTA4MTcxMTAwWhcNMzcwMTA1MTcxMTAwWjAN
      MQswCQYDVQQDDAJjYTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABHM+/0q4oRbJ
      xWcBv3B53SqM+v2PRP1lfvCeAuxIM/Qf2aIkli78JCKUsasKwpBUYqhV/uRmXEGZ
      y8TCo1yJxR2jUzBRMB0GA1UdDgQWBBTpUeLcPr6qILSMh0BmrUloE5ZYvjAfBgNV
      HSMEGDAWgBTpUeLcPr6qILSMh0BmrUloE5ZYvjAPBgNVHRMBAf8EBTADAQH/MAoG
      CCqGSM49BAMCA0cAMEQCIDIWGvzFYE8BEl+OAogaecpi9YQmhvHXN4stGVM5F2yT
      AiB1wk8yPF8ZDaanLgFSw3y8Tad2AQsz4l3n0z+8rTsSQQ==
      -----END CERTIFICATE-----
      """;

  private static final String KEY = PemFile.block("PRIVATE KEY", new byte[48]);

  @TempDir Path dir;

  static List<Named<byte[]>> files() {
    return List.of(
        named("plain", CLIENT.getBytes(UTF_8)),
        named("byte order mark", ("\ufeff" + CLIENT).getBytes(UTF_8)),
        named("UTF-16", ("\ufeff" + CLIENT.replace("\n", "\r\n")).getBytes(UTF_16LE)),
        named("one line", CLIENT.replace("\n", " ").getBytes(UTF_8)),
        named("after its key", (KEY + CLIENT).getBytes(UTF_8)),
        named("after its CA", (CA + CLIENT).getBytes(UTF_8)));
  }

  @ParameterizedTest
  @MethodSource("files")
  void reportsTheExpiryOfTheClientCertificate(byte[] content) throws IOException {
    Path file = Files.write(dir.resolve("client.crt"), content);

    CertificateView view = CompanionCertificate.read(file, EXPIRY.plusSeconds(1));

    assertEquals("CN=companion", view.subject());
    assertEquals("has expired at " + EXPIRY + "; renew it", view.problem());
    assertFalse(view.usable());
  }

  @Test
  void leavesAnUnreadableFileToTheEtcdClient() {
    assertEquals("", CompanionCertificate.read(dir.resolve("missing"), EXPIRY).problem());
  }
}
