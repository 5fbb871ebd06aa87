import { test } from 'node:test';
import { allResults, alterGroupOffsets, sendToGroup } from '@skarab/client/admin';
import { connectAdminClient } from '@skarab/kafka-tools/admin-client';
import {
  newStreamsGroupHeartbeatRequest,
  streamsGroupHeartbeatApi,
  streamsGroupTopologyDescriptionUpdateApi,
} from '@skarab/protocol';
import { KEEPS_DESCRIPTIONS } from '../../../../../tests/harness/streams/shop.ts';
import { type Cluster, compareTool } from './compare-tool.ts';

const reset = (options: string): string => `--reset-offsets --group idle ${options}`;

const calls: readonly string[] = [
  '',
  '--help',
  '--list --describe --group live',
  '--describe',
  '--describe --group live --state --members',
  '--delete',
  '--delete --group live --input-topic orders',
  '--delete-offsets --group live',
  '--delete-offsets --group live --group idle --all-input-topics',
  '--list --dry-run',
  '--list --delete-all-internal-topics',
  '--delete-internal-topic a --list',
  reset(''),
  reset('--dry-run --execute'),
  reset('--dry-run --delete-all-internal-topics'),
  reset('--dry-run'),
  reset('--dry-run --input-topic orders'),
  reset('--dry-run --to-latest --to-earliest --input-topic orders'),
  reset('--dry-run --to-latest --input-topic orders'),
  reset('--dry-run --shift-by 1 --input-topic orders:0'),
  reset('--dry-run --to-latest --input-topic nope'),
  reset('--dry-run --to-latest --all-input-topics'),
  '--list',
  '--list --state',
  '--list --state stable,notready',
  '--list --state nope',
  '--describe --group live',
  '--describe --group live --verbose',
  '--describe --group live --members',
  '--describe --group live --members --verbose',
  '--describe --group live --state',
  '--describe --group idle --state --verbose',
  '--describe --group idle --members',
  '--describe --all-groups',
  '--describe --group live --topology',
  '--describe --group idle --topology',
  '--describe --all-groups --topology',
  '--describe --group live --topology --members',
  '--list --topology',
  '--describe --group nope',
  '--reset-offsets --group live --all-input-topics --to-latest --execute',
  '--reset-offsets --group nope --input-topic orders --to-latest --dry-run',
  reset('--execute --to-earliest --all-input-topics --delete-all-internal-topics'),
  '--delete-offsets --group idle --input-topic orders:0 --input-topic nope',
  '--delete-offsets --group idle --all-input-topics',
  '--delete-offsets --group nope --input-topic orders',
  reset('--execute --to-latest --input-topic orders --delete-internal-topic nope'),
  '--delete --group live --group nope',
  '--delete --group idle --delete-all-internal-topics',
  '--list',
];

const LEAVE_EPOCH = -1;
const SUBTOPOLOGY = '0';

const node = (name: string, nodeType: number, successors: string[], fields: object = {}) => ({
  name,
  nodeType,
  successors,
  sourceTopics: [],
  sinkTopic: null,
  stores: [],
  ...fields,
});
const topologyDescription = {
  subtopologies: [
    {
      subtopologyId: SUBTOPOLOGY,
      nodes: [
        node('read', 1, ['route', 'count'], { sourceTopics: ['orders', 'older'] }),
        node('count', 2, ['write', 'route'], { stores: ['store', 'other'] }),
        node('write', 3, [], { sinkTopic: 'out' }),
        node('route', 3, []),
      ],
    },
  ],
  globalStores: [{ source: node('all', 1, ['keep'], { sourceTopics: ['rates'] }), processor: node('keep', 2, []) }],
};

/** Joins a streams group as Kafka Streams does, with a topology that has a state store. */
async function join({ bootstrapServers }: Cluster, groupId: string, isLeaving = false): Promise<void> {
  const connection = { brokers: bootstrapServers, controllers: undefined, configFile: undefined };
  const client = connectAdminClient({ ...connection, stderr: { write: () => {} } });
  const topic = { partitions: 0, replicationFactor: 0, topicConfigs: [] };

  const subtopology = {
    subtopologyId: SUBTOPOLOGY,
    sourceTopics: ['orders'],
    sourceTopicRegex: [],
    stateChangelogTopics: [{ ...topic, name: `${groupId}-store-changelog` }],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  };

  const heartbeat = async (memberEpoch: number, activePartitions?: number[]) => {
    const isFirst = memberEpoch === 0;
    const request = newStreamsGroupHeartbeatRequest({
      groupId,
      memberId: 'AAAAAAAAAAAAAAAAAAAAAA',
      memberEpoch,
      rebalanceTimeoutMs: isFirst ? 60_000 : -1,
      topology: isFirst ? { epoch: 0, subtopologies: [subtopology] } : null,
      activeTasks: activePartitions
        ? [{ subtopologyId: SUBTOPOLOGY, partitions: activePartitions }]
        : isFirst
          ? []
          : null,
      standbyTasks: isFirst || activePartitions ? [] : null,
      warmupTasks: isFirst || activePartitions ? [] : null,
      processId: isFirst ? 'process' : null,
      clientTags: isFirst ? [] : null,
    });
    return sendToGroup(client, groupId, streamsGroupHeartbeatApi, request);
  };

  let state = await heartbeat(0);
  if (isLeaving) await heartbeat(LEAVE_EPOCH);
  else {
    while (!state.activeTasks?.length) state = await heartbeat(state.memberEpoch);
    await heartbeat(state.memberEpoch, [0, 1]);
    const update = { groupId, memberId: state.memberId, topologyEpoch: 0, topologyDescription };
    await sendToGroup(client, groupId, streamsGroupTopologyDescriptionUpdateApi, update);
  }

  if (isLeaving) allResults(await alterGroupOffsets(client, groupId, [{ topic: 'orders', partition: 0, offset: 1 }]));
  client.close();
}

test('kafka-streams-groups.sh prints what the JVM’s prints', (t) =>
  compareTool(t, {
    script: 'kafka-streams-groups',
    calls,
    options: {
      config: { 'group.streams.initial.rebalance.delay.ms': 0, ...KEEPS_DESCRIPTIONS },
      topics: ['orders', 'live-store-changelog', 'idle-store-changelog'].map((topic) => ({ topic, partitions: 2 })),
    },
    prepare: async (cluster) => {
      await cluster.produce(
        'orders',
        ['a', 'b', 'c'].map((value) => ({ value, partition: 0 })),
      );
      await join(cluster, 'live');
      await join(cluster, 'idle', true);
    },
    essence: (text) =>
      text
        .replace(/127\.0\.0\.1:\d+/g, 'ADDRESS')
        .replace(/(?<=failed due to )(?:(?:java|org)\.[\w.]+: )+/g, '')
        .replace(/(?<=Valid states are: |scenarios: ).*/g, '…')
        .split('\n')
        .map((line) => line.trimEnd())
        .sort()
        .join('\n'),
  }));
