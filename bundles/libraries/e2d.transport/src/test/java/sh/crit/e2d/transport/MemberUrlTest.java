package sh.crit.e2d.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.EventLoopGroup;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MemberUrlTest {
  @ParameterizedTest
  @CsvSource({
    "http://10.0.2.15:2379, 10.0.2.15, 2379, false",
    "https://a-1.example:1/, a-1.example, 1, true",
    "http://[fd00::1]:2379, fd00::1, 2379, false",
    "http://shop_etcd_1:2379, shop_etcd_1, 2379, false",
  })
  void readsWhatMembersPublish(String text, String host, int port, boolean tls) {
    assertEquals(Optional.of(new MemberUrl(host, port, tls)), MemberUrl.parse(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"10.0.2.15:2379", "http://a", "http://a:0", "http://a:65536", "ftp://a:1", ""})
  void refusesOtherTexts(String text) {
    assertEquals(Optional.empty(), MemberUrl.parse(text));
  }

  @Test
  void connectsToNamesOfContainers() {
    EventLoopGroup loop = MemberChannels.eventLoop("test");
    var channel = MemberChannels.builder("shop_etcd_1", 2379, loop).usePlaintext().build();
    assertEquals("shop_etcd_1:2379", channel.authority());
    channel.shutdownNow();
    MemberChannels.end(loop);
  }
}
