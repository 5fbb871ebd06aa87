/** The rebalancer, whose new build must know an execution of the baseline well enough to undo it. */
import assert from 'node:assert/strict';
import { credentials, type Part, type Platform, patiently, readNumbers, writeOne } from './platform.ts';

const TOPIC = 'rebalanced';

export async function startRebalancer(platform: Platform): Promise<Part> {
  const { kafka, admin } = platform;
  await admin.ensureTopic({ name: TOPIC, partitions: 2, replicationFactor: 2 });
  await writeOne(kafka, TOPIC, 'key', '7');
  const replicas = async () => (await admin.describeTopics(TOPIC)).partitions.map((partition) => partition.replicas);
  const before = await replicas();

  const [service] = await platform.startServices('rebalancer --config', 1, {
    'bootstrap.servers': platform.cluster.bootstrapServers,
    'disk.capacity.threshold': '1',
    'webserver.request.max.block.ms': '120000',
    ...credentials('client.'),
  });
  const call = (method: string, path: string) => service!.call(method, `/kafkacruisecontrol/${path}&json=true`);
  const completed = async (): Promise<string[]> => {
    const { userTasks } = await call('GET', 'user_tasks?types=Completed');
    return userTasks.map(({ UserTaskId }: { UserTaskId: string }) => UserTaskId);
  };

  await patiently(() => call('POST', `topic_configuration?topic=${TOPIC}&replication_factor=3&dryrun=false`));
  const [task] = await patiently(async () => {
    const tasks = await completed();
    return tasks.length > 0 && (await replicas()).every(({ length }) => length === 3) && tasks;
  });

  return {
    async finish() {
      assert.ok((await completed()).includes(task!), 'the execution of the baseline is forgotten');
      await call('POST', 'undo?dryrun=false');
    },

    async check() {
      assert.deepEqual(await replicas(), before);
      assert.deepEqual(await readNumbers(kafka, TOPIC), [7]);
    },

    damage: () => admin.alterPartitionReassignments({ topic: TOPIC, partition: 0, replicas: [1, 2, 3] }),
  };
}
