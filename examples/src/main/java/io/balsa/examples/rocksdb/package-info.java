/** A replicated RocksDB: {@code ./balsa example rocksdb}. Begin with {@link io.balsa.examples.rocksdb.RocksStore}. */
package io.balsa.examples.rocksdb;
