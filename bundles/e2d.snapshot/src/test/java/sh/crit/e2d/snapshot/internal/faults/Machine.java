package sh.crit.e2d.snapshot.internal.faults;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;

/** A node whose schedules run, with its own way to a store, which can break. */
final class Machine {
  private final World world;
  private final String url;
  private final BooleanSupplier leads;
  private final Steps way = new Steps();
  private final Stores stores;
  private final BackupNode successor;
  private BackupNode node;
  private int starts;
  private boolean broken;

  Machine(World world, MemoryStore.Contents contents, BooleanSupplier leads) {
    this.world = world;
    this.url = contents.folder + "etcd.snapshot";
    this.leads = leads;
    stores = stores(contents, way);
    successor = world.node(url, stores(contents, new Steps()), () -> false, world.timing);
    restart();
  }

  private static Stores stores(MemoryStore.Contents contents, Steps way) {
    Stores stores = new Stores();
    stores.add(
        new StorageProvider() {
          @Override
          public boolean accepts(String any) {
            return true;
          }

          @Override
          public Store open(String any) {
            return new StepStore(new MemoryStore(contents), way);
          }
        });
    return stores;
  }

  BackupNode node() {
    return node;
  }

  /** What a node without data finds here, once the store can be reached. */
  Backups offers() {
    return successor.offers();
  }

  Recorder recorder() {
    return world.recorder(() -> stores.open(url));
  }

  void restart() {
    node = world.node(url, stores, leads, new UntilRestart(++starts));
    node.start();
  }

  long requests() {
    return way.requests();
  }

  boolean isBroken() {
    return broken;
  }

  void breakWith(Fault fault) {
    way.plan(fault, 1);
    broken = true;
  }

  CountDownLatch hanging() {
    return way.hanging();
  }

  void heal() {
    way.heal();
    broken = false;
  }

  /** The world's time, without the tasks of a process that has ended. */
  private final class UntilRestart implements Timing {
    private final int start;

    UntilRestart(int start) {
      this.start = start;
    }

    @Override
    public Instant instant() {
      return world.timing.instant();
    }

    @Override
    public Duration elapsed() {
      return world.timing.elapsed();
    }

    @Override
    public void pause(Duration time) {
      world.timing.pause(time);
    }

    @Override
    public void after(Duration delay, Runnable task) {
      world.timing.after(
          delay,
          () -> {
            if (start == starts) {
              task.run();
            }
          });
    }
  }
}
