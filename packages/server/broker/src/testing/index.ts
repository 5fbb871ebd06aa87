/** Clusters of brokers in one process, for the tests of this package, `@skarab/testing` and `@skarab/sim`. */

/** Classes that tests break on purpose, to check that invariant violations are detected. */
export { LocalMarkers } from '../coordinator/local-markers.ts';
export { ReplicaCoordinatorLog } from '../coordinator/replica-coordinator-log.ts';
export { DirectoryMover } from '../replica/directory-mover.ts';
export { Leadership } from '../replica/leadership.ts';
export { Partition } from '../replica/partition.ts';
export { SharePersister } from '../share/share-persister.ts';

export { BrokerCluster, type BrokerClusterOptions } from './broker-cluster.ts';

export { MemoryConnection } from './memory-connection.ts';
export { type BoundPort, MemoryListener } from './memory-listener.ts';
export { MemoryNetwork } from './memory-network.ts';
export { ProcessClock } from './process-clock.ts';

/**
 * Loads the modules that a broker imports on demand for tiered storage. Call it before a simulated run, because an
 * import in the middle of the run would take real time.
 */
export async function loadTiering(): Promise<void> {
  await import('../tiering/broker-tiering.ts');
}
