/**
 * Topology descriptions where they differ from JVM Kafka's: limits, failover and deletion. The rest is in
 * testdata/streams-descriptions.txt.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ErrorCode,
  newDeleteGroupsRequest,
  newStreamsGroupDescribeRequest,
  newStreamsGroupHeartbeatRequest,
} from '@skarab/protocol';
import type { GroupCoordinatorConfig } from '../src/index.ts';
import { GroupHost } from './group-host.ts';
import { streamsTopologyOf } from './streams-script.ts';

const FAILED = ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED;

function scene(config: Partial<GroupCoordinatorConfig> = {}) {
  const host = new GroupHost({
    config: { appendLingerMs: 0, streamsDescriptionPlugin: 'plugin', streamsSessionTimeoutMs: 1e9, ...config },
  });
  host.elect();
  const joining = { topology: streamsTopologyOf('0:t1', 0), activeTasks: [], standbyTasks: [], warmupTasks: [] };
  const beat = (groupId: string, fields: object = joining) =>
    host.ask(
      'streamsGroupHeartbeat',
      newStreamsGroupHeartbeatRequest({ groupId, memberId: 'm', rebalanceTimeoutMs: 1000, ...fields }),
    ).response;

  return {
    host,
    beat,
    isAsked: (groupId = 'g') => beat(groupId).topologyDescriptionRequired,
    push: (groupId: string, nameCount = 1) => {
      const successors = Array.from({ length: nameCount }, (_none, index) => String(index).padEnd(1000));
      const node = { name: 'n', nodeType: 1, sourceTopics: ['t1'], sinkTopic: null, stores: [], successors };
      const topologyDescription = { subtopologies: [{ subtopologyId: '0', nodes: [node] }], globalStores: [] };
      const request = { groupId, memberId: 'm', topologyEpoch: 0, topologyDescription };
      return host.ask('streamsDescriptionUpdate', request).errorCode;
    },
    described: () =>
      host.ask(
        'streamsGroupDescribe',
        newStreamsGroupDescribeRequest({ groupIds: ['g'], includeTopologyDescription: true }),
      ).groups[0]!.topologyDescription,
    remove: (groupId: string) => {
      beat(groupId, { memberEpoch: -1 });
      return host.ask('deleteGroups', newDeleteGroupsRequest({ groupsNames: [groupId] })).results[0]!.errorCode;
    },
  };
}

test('asks one member for the description, and returns it', () => {
  const { host, beat, isAsked, push, described } = scene();
  beat('g');
  assert.deepEqual([isAsked(), isAsked()], [true, false]);
  for (const pauseMs of [30_000, 60_000]) {
    host.advance(pauseMs - 1);
    assert.equal(isAsked(), false);
    host.advance(1);
    assert.equal(isAsked(), true);
  }
  assert.equal(push('g'), ErrorCode.NONE);
  assert.deepEqual(described()!.subtopologies[0]!.nodes[0]!.sourceTopics, ['t1']);
  host.advance(500_000);
  assert.equal(isAsked(), false);
});

test('a new coordinator asks for the description again', () => {
  const { host, beat, isAsked, push, described } = scene();
  beat('g');
  push('g');
  host.restart();
  assert.equal(described(), null);
  assert.equal(isAsked(), true);
});

test('a new group does not inherit the description of a deleted one', () => {
  const { beat, isAsked, push, described, remove } = scene();
  beat('g');
  push('g');
  assert.equal(remove('g'), ErrorCode.NONE);
  assert.equal(isAsked(), true);
  assert.equal(described(), null);
});

test('a description that is too large is refused, and never asked for again', () => {
  const { host, beat, isAsked, push } = scene();
  beat('g');
  assert.equal(push('g', 1100), FAILED);
  host.restart();
  assert.equal(isAsked(), false);
});

test('the memory for descriptions is limited, and deleting a group frees its part', () => {
  const { host, beat, push, remove } = scene();
  const results = Array.from({ length: 65 }, (_none, index) => {
    beat(`g${index}`);
    return push(`g${index}`, 1040);
  });
  assert.equal(results.indexOf(FAILED), 64);
  remove('g0');
  assert.equal(push('g64', 1040), ErrorCode.NONE);
  assert.deepEqual(host.coordinator.descriptionCounts, { stored: 65, refused: 1, read: 0 });
});

test('tells members how often to report their offsets', () => {
  const { beat } = scene({ streamsTaskOffsetIntervalMs: 20_000, streamsAcceptableRecoveryLag: 2 ** 63 });
  const { taskOffsetIntervalMs, acceptableRecoveryLag } = beat('g');
  assert.deepEqual([taskOffsetIntervalMs, acceptableRecoveryLag], [20_000, 2n ** 63n - 1n]);
});
