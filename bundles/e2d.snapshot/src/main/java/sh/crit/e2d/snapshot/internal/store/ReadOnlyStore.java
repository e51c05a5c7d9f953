package sh.crit.e2d.snapshot.internal.store;

import sh.crit.e2d.spi.storage.Store;

/** Lets a store only be read. */
record ReadOnlyStore(Store store) implements ReadingStore {}
