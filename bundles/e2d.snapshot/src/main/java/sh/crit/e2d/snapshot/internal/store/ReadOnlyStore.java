package sh.crit.e2d.snapshot.internal.store;

import sh.crit.e2d.spi.storage.Store;

/** A read-only view of a store. */
record ReadOnlyStore(Store store) implements ReadingStore {}
