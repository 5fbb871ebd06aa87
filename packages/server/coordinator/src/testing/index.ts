/** Classes that tests break on purpose, to check that the failure is detected. */
export { PartitionEpochs } from '../group/consumer/partition-epochs.ts';
export { OffsetStore } from '../group/offsets/offset-store.ts';
export { TransactionCoordinator } from '../transaction/transaction-coordinator.ts';
export { TransactionStore } from '../transaction/transaction-store.ts';
export { compactAtRandom } from './random-compaction.ts';
