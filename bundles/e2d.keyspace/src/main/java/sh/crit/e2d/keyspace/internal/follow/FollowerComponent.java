package sh.crit.e2d.keyspace.internal.follow;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;
import sh.crit.e2d.internal.runtime.Loop;

/**
 * Runs the one thread that reads new records from etcd's database file, and passes them to all
 * {@link RecordListener} services.
 */
@Component(immediate = true)
public final class FollowerComponent {
  private static final Logger LOG = LoggerFactory.getLogger(FollowerComponent.class);
  private static final Duration FIRST = Duration.ofSeconds(1);
  private static final Duration PAUSE = Duration.ofSeconds(5);

  @Reference DatabaseRecords records;
  @Reference volatile List<RecordListener> listeners = List.of();

  private final Loop loop = new Loop("the reading of new records", Loop.LASTING, LOG::error);
  private Thread thread;

  @Activate
  void activate() {
    RecordFollower follower = new RecordFollower(records, InstantSource.system());
    thread = loop.start("e2d-records", FIRST, PAUSE, () -> follower.poll(listeners));
  }

  @Deactivate
  void deactivate() {
    loop.close();
    thread.interrupt();
  }
}
