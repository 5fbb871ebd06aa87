import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StorageError, silentLogger } from '@skarab/base';
import type { CreateLogOptions } from '@skarab/log';
import { UNASSIGNED_DIRECTORY } from '@skarab/metadata';
import { ReplicaManager, type ReplicaManagerOptions } from './replica-manager.ts';

test('notifies partitions of changed brokers, even if no topic changes', () => {
  let calls = 0;
  const partition = { onBrokersChanged: () => calls++ };
  const manager = new ReplicaManager({
    replicas: { all: () => [partition, partition] },
  } as unknown as ReplicaManagerOptions);
  for (const step of manager.stepsOf({ topics: null, cluster: null })) step();
  assert.equal(calls, 0);
  const cluster = {} as NonNullable<Parameters<ReplicaManager['stepsOf']>[0]['cluster']>;
  for (const step of manager.stepsOf({ topics: null, cluster })) step();
  assert.equal(calls, 2);
});

test('creates a log as new only if the replica cannot be in an offline directory', () => {
  const online = 'AAAAAAAAAAAAAAAAAAAB9A';
  const offline = 'AAAAAAAAAAAAAAAAAAAB9Q';

  const isNew = (directory: string, leaderEpoch: number, isr: number[], hasCopy = false): boolean | undefined => {
    let options: CreateLogOptions | undefined;
    const manager = new ReplicaManager({
      repair: { update: () => false },
      nodeId: 1,
      replicas: { get: () => undefined },
      logs: {
        get: () => undefined,
        getFuture: () => (hasCopy ? {} : undefined),
        directories: { ids: () => [online], find: () => undefined, firstOffline: () => ({}) },
        getOrCreate: (_at: unknown, requested: CreateLogOptions) => {
          options = requested;
          throw new StorageError('/b', 'OFFLINE', 'ends the test');
        },
      },
      logger: silentLogger,
    } as unknown as ReplicaManagerOptions);

    const registration = {
      replicas: [1, 2],
      directories: [directory, directory],
      isr,
      elr: [],
      leader: 2,
      leaderEpoch,
    };

    const topic = { image: { name: 't', id: 'id', partitions: [] }, partitionChanges: new Map([[0, registration]]) };
    const topics = { changedTopics: new Map([['id', topic]]), deletedTopicIds: new Set() };
    const delta = { topics, cluster: null } as unknown as Parameters<ReplicaManager['stepsOf']>[0];
    for (const step of manager.stepsOf(delta)) step();
    return options?.isNew;
  };

  assert.equal(isNew(UNASSIGNED_DIRECTORY, 0, [1, 2]), true);
  assert.equal(isNew(online, 3, [1, 2]), true);
  assert.equal(isNew(UNASSIGNED_DIRECTORY, 3, [2]), true, 'the replica is being added');
  assert.equal(isNew(UNASSIGNED_DIRECTORY, 3, [1, 2]), false, 'the replica is in the ISR');
  assert.equal(isNew(offline, 0, [1, 2]), false);
  assert.equal(isNew(online, 0, [1, 2], true), false, 'the log was being moved');
});
