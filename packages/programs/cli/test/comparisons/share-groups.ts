import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { sendToGroup } from '@skarab/client/admin';
import { connectAdminClient } from '@skarab/kafka-tools/admin-client';
import { newShareGroupHeartbeatRequest, shareGroupHeartbeatApi } from '@skarab/protocol';
import { type Cluster, compareTool } from './compare-tool.ts';

const calls = (directory: string): readonly string[] => [
  '',
  '--help',
  '--list --describe --group live',
  '--describe',
  '--describe --group live --state --members',
  '--describe --group live --state stable',
  '--delete',
  '--delete --group live --all-groups',
  '--delete --group live --topic orders',
  '--delete-offsets --group live',
  '--reset-offsets',
  '--reset-offsets --dry-run --execute',
  '--reset-offsets --execute',
  '--reset-offsets --execute --group idle',
  '--reset-offsets --execute --group idle --topic orders',
  '--reset-offsets --execute --group idle --topic orders --to-latest --to-earliest',
  '--reset-offsets --execute --group idle --topic nope --to-latest',
  '--reset-offsets --dry-run --group idle --topic orders --to-latest',
  '--reset-offsets --execute --group idle --topic orders --to-earliest',
  '--reset-offsets --execute --group idle --all-topics --to-datetime 2020-01-01T00:00:00.000',
  '--delete --group live --all-topics',
  '--reset-offsets --execute --group idle --topic orders --all-topics --to-latest',
  '--reset-offsets --execute --group idle --topic orders --to-current --to-offset 1',
  `--reset-offsets --execute --group idle --topic orders --from-file ${directory}/one.csv`,
  '--reset-offsets --execute --group idle --topic orders:0 --to-offset 1',
  '--reset-offsets --dry-run --group idle --all-topics --to-current',
  '--reset-offsets --dry-run --group fresh --topic orders --to-current',
  '--reset-offsets --dry-run --group fresh --all-topics --to-earliest',
  '--reset-offsets --dry-run --group idle --all-topics --to-offset 99 --export',
  `--reset-offsets --execute --group idle --from-file ${directory}/one.csv`,
  '--reset-offsets --dry-run --group idle --all-topics --to-current --export',
  `--reset-offsets --dry-run --group idle --from-file ${directory}/groups.csv`,
  `--reset-offsets --dry-run --group fresh --from-file ${directory}/groups.csv`,
  '--reset-offsets --execute --group live --topic orders --to-earliest',
  '--list --group live',
  '--list',
  '--list --state',
  '--list --state empty',
  '--list --state nope',
  '--describe --group live',
  '--describe --group idle',
  '--describe --group idle --verbose',
  '--describe --all-groups --state',
  '--describe --group live --state --verbose',
  '--describe --group live --members',
  '--describe --group live --members --verbose',
  '--describe --group idle --members',
  '--describe --group nope',
  '--delete-offsets --group idle --topic orders --topic nope',
  '--delete-offsets --group live --topic orders',
  '--delete-offsets --group nope --topic orders',
  '--delete --group live --group idle --group nope',
  '--delete --group nope',
  '--list',
];

/** Joins a share group. The member stays until its session expires. */
async function joinGroup({ bootstrapServers }: Cluster): Promise<void> {
  const connection = { brokers: bootstrapServers, controllers: undefined, configFile: undefined };
  const client = connectAdminClient({ ...connection, stderr: { write: () => {} } });
  let memberEpoch = 0;
  let isAssigned = false;
  while (!isAssigned) {
    const request = newShareGroupHeartbeatRequest({
      groupId: 'live',
      memberId: 'AAAAAAAAAAAAAAAAAAAAAA',
      memberEpoch,
      subscribedTopicNames: ['orders'],
    });
    const response = await sendToGroup(client, 'live', shareGroupHeartbeatApi, request);
    memberEpoch = response.memberEpoch;
    isAssigned = (response.assignment?.topicPartitions.length ?? 0) > 0;
  }
  client.close();
}

test('kafka-share-groups.sh prints what the JVM’s prints', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'share-groups-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'one.csv'), 'orders,0,0\norders,1,0\n');
  writeFileSync(join(directory, 'groups.csv'), 'idle,orders,0,1\nother,orders,0,0\n');
  return compareTool(t, {
    script: 'kafka-share-groups',
    calls: calls(directory),
    options: { topics: [{ topic: 'orders', partitions: 2 }] },
    prepare: async (cluster) => {
      await cluster.produce('orders', [{ value: 'a', partition: 0 }]);
      await joinGroup(cluster);
    },
    essence: (text) =>
      text
        .replace(/127\.0\.0\.1:\d+/g, 'ADDRESS')
        .replace(/(?<=failed due to )(?:(?:java|org)\.[\w.]+: )+/g, '')
        .replace(/^New offset .*\n?/gm, '')
        .replace(/(?<=Valid states are: ).*/g, '…')
        .split('\n')
        .map((line) => line.trimEnd())
        .sort()
        .join('\n'),
  });
});
