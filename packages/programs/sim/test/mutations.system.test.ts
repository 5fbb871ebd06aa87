/**
 * Checks that the simulator detects broken rules.
 */
import { Leadership, LocalMarkers, Partition, SharePersister } from '@skarab/broker/testing';
import { OffsetStore, PartitionEpochs, TransactionCoordinator, TransactionStore } from '@skarab/coordinator/testing';
import { Quorum } from '@skarab/raft/testing';
import { type Mutation, patch, testMutations } from './mutation.ts';

const { read, applyRegistration } = Partition.prototype;
const { write } = LocalMarkers.prototype;
const { handleRequest } = TransactionCoordinator.prototype;
const { get } = TransactionStore.prototype;

/** Accepts every producer epoch in requests that end a transaction. */
function endWithAnyEpoch(): () => void {
  let askedEpoch: number | undefined;
  const undo = patch(
    TransactionCoordinator.prototype,
    'handleRequest',
    function (this: TransactionCoordinator, ...request: Parameters<TransactionCoordinator['handleRequest']>) {
      const [kind, call] = request;
      askedEpoch =
        kind === 'endTransaction' && typeof call === 'object' && 'producerEpoch' in call
          ? call.producerEpoch
          : undefined;
      handleRequest.apply(this, request);
      askedEpoch = undefined;
    },
  );

  const undoToo = patch(TransactionStore.prototype, 'get', function (this: TransactionStore, id: string) {
    const view = get.call(this, id);
    if (view === undefined || askedEpoch === undefined) return view;
    return { ...view, metadata: { ...view.metadata, producerEpoch: askedEpoch } };
  });
  return () => {
    undoToo();
    undo();
  };
}

const mutations: Readonly<Record<string, Mutation>> = {
  'the high watermark advances before followers have the records': {
    scenarios: ['leader-killed', 'slow-disk', 'poor-network', 'partitioned-leader', 'chaos'],
    make: () => patch(Leadership.prototype, 'highWatermark', (logEndOffset: number) => logEndOffset),
  },
  'the epochs of followers are not checked': {
    scenarios: ['partitioned-leader', 'paused', 'leader-killed', 'chaos'],
    make: () =>
      patch(Partition.prototype, 'read', function (this: Partition, request: Parameters<Partition['read']>[0]) {
        return read.call(this, { ...request, lastFetchedEpoch: -1 });
      }),
  },
  'a voter votes twice in an epoch': {
    scenarios: ['contested-elections'],
    firstSeed: 28,
    make: () => patch(Quorum.prototype, 'vote', () => {}),
  },
  'records are acknowledged before they are written': {
    scenarios: ['leader-killed', 'partitioned-leader', 'chaos'],
    make: () =>
      patch(Partition.prototype, 'whenAcknowledged', (...[, , waiter]: Parameters<Partition['whenAcknowledged']>) =>
        waiter(0),
      ),
  },
  'a follower truncates its log to its high watermark': {
    scenarios: ['leader-killed', 'all-killed', 'controller-killed', 'chaos'],
    firstSeed: 2,
    make: () =>
      patch(
        Partition.prototype,
        'applyRegistration',
        function (this: Partition, ...registration: Parameters<Partition['applyRegistration']>) {
          const epoch = this.leaderEpoch;
          const isApplied = applyRegistration.apply(this, registration);
          if (!this.isLeader && !this.isOffline && this.leaderEpoch !== epoch)
            this.log.truncateTo(this.log.highWatermark);
          return isApplied;
        },
      ),
  },
  'markers of aborted transactions are dropped': {
    scenarios: ['bank'],
    make: () =>
      patch(
        LocalMarkers.prototype,
        'write',
        async function (this: LocalMarkers, ...[end, partitions]: Parameters<LocalMarkers['write']>) {
          if (end.isCommit) return write.call(this, end, partitions);
          return partitions.map((at) => ({ ...at, errorCode: 0 }));
        },
      ),
  },
  'markers commit aborted transactions': {
    scenarios: ['bank'],
    make: () =>
      patch(
        LocalMarkers.prototype,
        'write',
        function (this: LocalMarkers, ...[end, partitions]: Parameters<LocalMarkers['write']>) {
          return write.call(this, { ...end, isCommit: true }, partitions);
        },
      ),
  },
  'offsets are committed before their transaction': {
    scenarios: ['bank'],
    make: () =>
      patch(
        OffsetStore.prototype,
        'putPending',
        function (this: OffsetStore, ...[groupId, topic, partition, offset]: Parameters<OffsetStore['putPending']>) {
          this.put(groupId, topic, partition, offset);
        },
      ),
  },
  'the producer epoch is not checked at the end of a transaction': {
    scenarios: ['bank'],
    firstSeed: 14,
    make: endWithAnyEpoch,
  },
  'a partition is assigned before its previous owner has revoked it': {
    scenarios: ['churn'],
    make: () => patch(PartitionEpochs.prototype, 'get', () => -1),
  },
  'acceptances of share group members are not persisted': {
    scenarios: ['share'],
    make: () => patch(SharePersister.prototype, 'write', async () => null),
  },
};

testMutations(mutations);
