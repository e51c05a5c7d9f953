package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import sh.crit.e2d.db.E2db;
import sh.crit.e2d.db.E2dbTable;
import sh.crit.e2d.db.Id;
import sh.crit.e2d.db.Index;
import sh.crit.e2d.db.test.TestEtcd;
import sh.crit.e2d.db.watch.Watch;

@SpringBootTest
class ApplicationTest {
  record Job(@Id String name, @Index String state) {}

  @DynamicPropertySource
  static void etcd(DynamicPropertyRegistry properties) {
    properties.add("etcd.url", TestEtcd::clientUrl);
  }

  @Test
  void storesFindsAndWatches(@Autowired E2db db) {
    E2dbTable<Job> jobs = db.table(Job.class);
    Job report = jobs.insert(new Job("report", "new"));

    assertEquals(List.of(report), jobs.find(Job::state, "new"));
    try (Watch<Job> watch = jobs.query().watch(db.revision())) {
      Job done = jobs.update(new Job("report", "done"));
      assertEquals(done, watch.next(Duration.ofSeconds(30)).orElseThrow().list().get(0).row());
    }
  }

  @Test
  void runsOnTheIntendedNetty() {
    String jar = getClass().getResource("/io/netty/channel/Channel.class").toString();
    assertTrue(jar.contains("netty-transport-" + System.getProperty("netty", "4.1")), jar);
  }
}
