import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ZERO_UUID } from '@skarab/base';
import { LATEST_PRODUCTION_METADATA_VERSION } from '../feature/metadata-version.ts';
import {
  LeaderRecoveryState,
  NO_LEADER_CHANGE,
  type PartitionRegistration,
} from '../registration/partition-registration.ts';
import { buildPartitionChange, type PartitionTargets } from './partition-change.ts';

/** A partition below its min ISR of 2: broker 2 leads, broker 1 is in the ELR. */
const partition: PartitionRegistration = {
  replicas: [1, 2, 3],
  directories: [ZERO_UUID, ZERO_UUID, ZERO_UUID],
  isr: [2],
  removingReplicas: [],
  addingReplicas: [],
  elr: [1],
  lastKnownElr: [],
  leader: 2,
  leaderRecoveryState: LeaderRecoveryState.RECOVERED,
  leaderEpoch: 5,
  partitionEpoch: 9,
};

function change(targets: PartitionTargets, acceptable: readonly number[]) {
  const record = buildPartitionChange(partition, targets, {
    topicId: ZERO_UUID,
    partitionId: 0,
    metadataVersion: LATEST_PRODUCTION_METADATA_VERSION,
    elrEnabled: true,
    minIsr: 2,
    isAcceptableLeader: (id) => acceptable.includes(id),
    defaultDirectory: () => ZERO_UUID,
  });
  if (record?.type !== 'PartitionChangeRecord') return null;
  const { leader, isr, eligibleLeaderReplicas } = record.data;
  return { leader, isr, elr: eligibleLeaderReplicas };
}

test('an eligible replica is not elected while the ISR is not empty, even if it is the preferred leader', () => {
  assert.equal(change({ election: 'preferred' }, [1, 2, 3]), null);
});

test('an eligible replica becomes leader and the only ISR member when the ISR is empty', () => {
  assert.deepEqual(change({ isr: [] }, [1, 3]), { leader: 1, isr: [1], elr: [2] });
});

test('removing a replica increments the leader epoch, which fences it', () => {
  // A record with a leader, even the same one, starts a new leader epoch.
  assert.deepEqual(change({ replicas: [1, 2] }, [1, 2, 3]), { leader: 2, isr: null, elr: null });
  assert.deepEqual(change({ replicas: [1, 2, 3, 4] }, [1, 2, 3]), { leader: NO_LEADER_CHANGE, isr: null, elr: null });
});
