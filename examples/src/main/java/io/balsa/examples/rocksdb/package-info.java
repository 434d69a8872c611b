/** A replicated RocksDB: {@code ./balsa example rocksdb}, and with many groups {@code ./balsa example shards}. Begin with {@link io.balsa.examples.rocksdb.RocksStore}. */
package io.balsa.examples.rocksdb;
