/** The clients that need only a `ClusterClient` and no simulation. Tests that run their own cluster can use them. */
export { committedRecords } from './committed-records.ts';
export { CoordinatorClient } from './coordinator-client.ts';
export { GroupOffsets } from './group-offsets.ts';
export { IdempotentProducer } from './idempotent-producer.ts';
export { PartitionFetcher, READ_COMMITTED } from './partition-fetcher.ts';
export { TransactionAbortableError, TransactionalProducer } from './transactional-producer.ts';
