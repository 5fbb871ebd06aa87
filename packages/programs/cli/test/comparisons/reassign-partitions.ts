import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { startCluster, type TestCluster } from '@skarab/testing';
import { until } from '../../../../../tests/harness/eventually.ts';
import { type Cluster, compareTool } from './compare-tool.ts';

const partition = (index: number, replicas: readonly number[], logDirs?: readonly string[]) => ({
  topic: 'orders',
  partition: index,
  replicas,
  ...(logDirs && { log_dirs: logDirs }),
});

const PLANS: Readonly<Record<string, object>> = {
  move: { partitions: [partition(0, [2, 3]), partition(1, [1, 2])], version: 1 },
  grow: { partitions: [partition(0, [2, 3, 1])] },
  stuck: { partitions: [partition(2, [2])] },
  more: { partitions: [partition(1, [3, 1])] },
  directories: { partitions: [partition(0, [2, 3], ['/memory', 'any'])] },
  nowhere: { partitions: [partition(0, [2, 3], ['/nowhere', 'any'])] },
  empty: { partitions: [] },
  replicaless: { partitions: [partition(0, [])] },
  twice: { partitions: [partition(0, [1]), partition(0, [1])] },
  repeated: { partitions: [partition(0, [1, 1])] },
  uneven: { partitions: [partition(0, [1, 2], ['any'])] },
  foreign: { partitions: [partition(0, [9])] },
  unknown: { partitions: [{ topic: 'nope', partition: 0, replicas: [1] }] },
  beyond: { partitions: [partition(7, [1])] },
  version: { partitions: [], version: 2 },
  topics: { topics: [{ topic: 'orders' }], version: 1 },
  'two-topics': { topics: [{ topic: 'orders' }, { topic: 'orders' }] },
  'no-topic': { topics: [{ topic: 'nope' }] },
};

const settled = async (cluster: TestCluster): Promise<void> => {
  await cluster.untilInSync(['orders']);
  // The removed replicas leave the assignment after those that were added are in sync.
  await until(() => ![0, 1].some((index) => cluster.partitionState('orders', index).replicas.length > 2));
};

test('kafka-reassign-partitions.sh prints what the JVM’s prints', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'reassign-'));
  t.after(() => rmSync(directory, { recursive: true }));
  for (const [name, plan] of Object.entries(PLANS)) writeFileSync(join(directory, name), JSON.stringify(plan));
  const plan = (name: string): string => `--reassignment-json-file ${directory}/${name}`;
  const topics = (name: string): string => `--topics-to-move-json-file ${directory}/${name}`;

  return compareTool(t, {
    start: () => startCluster({ config: { 'broker.session.timeout.ms': 60_000, 'replica.lag.time.max.ms': 60_000 } }),
    calls: [
      'kafka-topics --create --topic orders --replica-assignment 1,2,1',
      (cluster) => cluster.produce('orders', [{ value: 'a', partition: 0 }]),
      ...[
        '',
        '--list --verify',
        '--verify',
        `--list ${plan('move')}`,
        `--generate ${topics('topics')}`,
        `--generate ${topics('topics')} --broker-list 1,1`,
        `--generate ${topics('two-topics')} --broker-list 1`,
        `--generate ${topics('no-topic')} --broker-list 1`,
        `--generate ${topics('topics')} --broker-list x`,
        `--generate ${topics('topics')} --broker-list 3`,
        '--list',
        ...['empty', 'replicaless', 'twice', 'repeated', 'uneven', 'foreign', 'unknown', 'beyond', 'version'].map(
          (name) => `--execute ${plan(name)}`,
        ),
        `--execute ${plan('move')} --disallow-replication-factor-change`,
        `--execute ${plan('move')} --throttle 100000000 --replica-alter-log-dirs-throttle 100000000`,
        (cluster: Cluster) => settled(cluster as TestCluster),
        `--verify ${plan('move')} --preserve-throttles`,
        `--verify ${plan('grow')}`,
        `--verify ${plan('unknown')}`,
        `--verify ${plan('move')}`,
        `--execute ${plan('nowhere')} --timeout 0`,
        `--execute ${plan('directories')}`,
        `--verify ${plan('directories')}`,
        `--cancel ${plan('move')}`,
        // Broker 2 cannot copy the partition from its leader.
        (cluster: Cluster) => (cluster as TestCluster).partition(1, 2),
        `--execute ${plan('stuck')}`,
        '--list',
        `--verify ${plan('stuck')}`,
        `--execute ${plan('more')}`,
        `--cancel ${plan('stuck')} --preserve-throttles`,
        '--list',
      ].map((call) => (typeof call === 'string' ? `kafka-reassign-partitions ${call}` : call)),
    ],
    essence: (text) => text.replace(/(?<=Error: Size of replicas list ).*/g, '…'),
  });
});
