import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Clock, silentLogger, systemClock } from '@skarab/base';
import { EMPTY_IMAGE, MetadataDelta } from '@skarab/metadata';
import {
  newPartitionChangeRecord,
  newPartitionRecord,
  newRegisterBrokerRecord,
  newTopicRecord,
} from '@skarab/protocol';
import { OneHostWarning } from './one-host-warning.ts';

const topicId = 'TOPIC0000000000000000A';
const directories = ['DIR11111111111111111AA', 'DIR22222222222222222AA'];

/** Registers brokers in one rack and creates a partition for each list of replicas. */
function clusterOf(ids: readonly number[], layouts: readonly number[][]) {
  let image = EMPTY_IMAGE;
  const timers: (() => void)[] = [];
  const warned: unknown[] = [];

  const clock: Clock = {
    ...systemClock,
    after: (_ms, callback) => {
      timers.push(callback);
      return { cancel: () => {} };
    },
  };
  const logger = { ...silentLogger, warn: (fields: Record<string, unknown>) => void warned.push(fields['partitions']) };
  const warning = new OneHostWarning({ image: () => image, isActive: () => true, clock, logger });

  const publish = (fill: (delta: MetadataDelta) => void): void => {
    const delta = new MetadataDelta(image);
    fill(delta);
    image = delta.apply(EMPTY_IMAGE.provenance);
    warning.onMetadataUpdate(delta, image);
  };

  const take = (): unknown[] => {
    for (const callback of timers.splice(0)) callback();
    return warned.splice(0);
  };

  publish((delta) => {
    for (const brokerId of ids)
      delta.clusterDelta().replayRegisterBroker(newRegisterBrokerRecord({ brokerId, rack: 'r' }));
    delta.topicsDelta().replayTopic(newTopicRecord({ name: 'a', topicId }));
    for (const [partitionId, replicas] of layouts.entries())
      delta.topicsDelta().replayPartition(newPartitionRecord({ topicId, partitionId, replicas, directories }));
  });

  const reassign = (partitionId: number, replicas: number[]): void =>
    publish((delta) =>
      delta
        .topicsDelta()
        .replayPartitionChange(newPartitionChangeRecord({ topicId, partitionId, replicas, directories })),
    );
  return { warning, timers, take, reassign };
}

test('warns of partitions on one host after their creation, a reassignment and a change of the controller', () => {
  const { warning, take, reassign } = clusterOf(
    [1, 10_001, 2],
    [
      [1, 10_001],
      [1, 2],
    ],
  );
  assert.deepEqual(take(), ['a-0']);
  reassign(1, [10_001, 2]);
  assert.deepEqual(take(), []);
  reassign(1, [10_001, 1]);
  assert.deepEqual(take(), ['a-0; a-1']);
  warning.onControllerChange();
  assert.deepEqual(take(), ['a-0; a-1']);
});

test('does not read the partitions of a cluster whose brokers only share a rack', () => {
  assert.equal(clusterOf([1, 2], [[1, 2]]).timers.length, 0);
});
