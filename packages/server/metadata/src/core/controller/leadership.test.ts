/** Leader elections and fencing, on a state built from records. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfigResourceType } from '@skarab/config';
import {
  newConfigRecord,
  newElectLeadersRequest,
  newFeatureLevelRecord,
  newPartitionRecord,
  newRegisterBrokerRecord,
  newTopicRecord,
} from '@skarab/protocol';
import { testConfigSchema } from '../../../test/test-config-schema.ts';
import { directoryOf } from '../../../test/test-node.ts';
import { LATEST_PRODUCTION_METADATA_VERSION, METADATA_VERSION_FEATURE } from '../feature/metadata-version.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';
import { NO_LEADER } from '../registration/partition-registration.ts';
import { BrokerLifecycle } from './broker-lifecycle.ts';
import { ClusterControl } from './cluster-control.ts';
import { ConfigurationControl } from './configuration-control.ts';
import { ControllerState } from './controller-state.ts';
import type { Decision } from './decision.ts';
import { Elections, ElectionType } from './elections.ts';
import { Leadership } from './leadership.ts';

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
const SESSION_MS = 1000;

const broker = (brokerId: number, brokerEpoch: bigint, logDirs = [directoryOf(brokerId)]): MetadataRecord => ({
  type: 'RegisterBrokerRecord',
  version: 3,
  data: newRegisterBrokerRecord({ brokerId, brokerEpoch, fenced: false, logDirs }),
});

/** Returns the records of a topic `t` with one leaderless partition on brokers 1 and 2. */
function topic(isr: readonly number[]): MetadataRecord[] {
  const partition = { partitionId: 0, topicId: TOPIC_ID, replicas: [1, 2], isr: [...isr], leader: NO_LEADER };
  const directories = [1, 2].map((id) => directoryOf(id));
  return [
    { type: 'TopicRecord', version: 0, data: newTopicRecord({ name: 't', topicId: TOPIC_ID }) },
    { type: 'PartitionRecord', version: 1, data: newPartitionRecord({ ...partition, directories }) },
  ];
}

function decidersOver(...records: MetadataRecord[]) {
  const state = new ControllerState(SESSION_MS);
  const data = newFeatureLevelRecord({
    name: METADATA_VERSION_FEATURE,
    featureLevel: LATEST_PRODUCTION_METADATA_VERSION,
  });
  const all: MetadataRecord[] = [{ type: 'FeatureLevelRecord', version: 0, data }, ...records];
  const lastOffset = all.length - 1;
  state.apply({ baseOffset: 0, lastOffset, epoch: 1, appendTimestampMs: 0, sizeInBytes: 0, records: all });
  state.activate(0);

  const configuration = new ConfigurationControl(state, {
    nodeId: 9,
    schema: testConfigSchema,
    staticConfig: new Map(),
  });
  const cluster = new ClusterControl(state, 'cluster', () => []);
  const leadership = new Leadership(state, cluster, configuration);
  const elections = new Elections(state, configuration, leadership);
  return { state, elections, lifecycle: new BrokerLifecycle(state, cluster, leadership) };
}

/** Returns the leaders in the records of a decision. */
const leadersOf = (decision: Decision<unknown>): number[] =>
  decision.ok
    ? decision.records.flatMap(({ type, data }) => (type === 'PartitionChangeRecord' ? [data.leader] : []))
    : [];

test('does not elect a leader whose log directory is offline', () => {
  const { elections } = decidersOver(broker(1, 5n, ['ANOTHER00000000000000A']), broker(2, 6n), ...topic([1, 2]));
  const topicPartitions = [{ topic: 't', partitions: [0] }];
  const request = newElectLeadersRequest({ electionType: ElectionType.UNCLEAN, topicPartitions });
  assert.deepEqual(leadersOf(elections.electLeaders(request)), [2]);
});

test('electUncleanly requires unclean.leader.election.enable', () => {
  const records = [broker(2, 6n), ...topic([1])];
  assert.deepEqual(leadersOf(decidersOver(...records).elections.electUncleanly()), []);
  const config = { resourceType: ConfigResourceType.TOPIC, resourceName: 't' };
  const data = newConfigRecord({ ...config, name: 'unclean.leader.election.enable', value: 'True ' });
  const enabled = decidersOver(...records, { type: 'ConfigRecord', version: 0, data });
  assert.deepEqual(leadersOf(enabled.elections.electUncleanly()), [2]);
});

test('an expired session fences only its own broker incarnation', () => {
  const { state, lifecycle } = decidersOver(broker(1, 5n));
  state.heartbeats.track({ id: 1, epoch: 3 }, 0);
  state.heartbeats.track({ id: 1, epoch: 5 }, 500);
  const fence = (nowMs: number) => {
    const decision = lifecycle.fenceOneStaleBroker(nowMs);
    return decision.ok && [decision.records.map(({ type }) => type), decision.response];
  };
  assert.deepEqual(fence(SESSION_MS + 1), [[], true]);
  assert.deepEqual(fence(SESSION_MS + 1), [[], false]);
  assert.deepEqual(fence(SESSION_MS + 501), [['BrokerRegistrationChangeRecord'], true]);
});
