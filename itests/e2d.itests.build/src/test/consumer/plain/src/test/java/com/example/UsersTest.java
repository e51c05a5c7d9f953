package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.test.WithEtcd;
import sh.crit.e2d.db.watch.Watch;

@WithEtcd
class UsersTest {
  @Test
  void storesFindsAndWatches(E2db db) {
    Users users = new Users(db);
    Users.User ann = users.add("ann@example.org", "Oslo");
    users.add("bob@example.org", "Rome");

    assertEquals(List.of(ann), users.in("Oslo"));
    try (Watch<Users.User> watch = users.watch()) {
      assertEquals(2, watch.next(Duration.ofSeconds(30)).orElseThrow().list().size());
      Users.User cid = users.add("cid@example.org", "Oslo");
      assertEquals(cid, watch.next(Duration.ofSeconds(30)).orElseThrow().list().get(0).row());
    }
  }

  @Test
  void runsOnTheIntendedNetty() {
    String jar = getClass().getResource("/io/netty/channel/Channel.class").toString();
    assertTrue(jar.contains("netty-transport-" + System.getProperty("netty", "4.1")), jar);
  }
}
