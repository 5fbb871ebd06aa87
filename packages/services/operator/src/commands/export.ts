/** `skarab operator export`: prints a KafkaTopic for each topic of a cluster. */
import { Kafka } from '@skarab/client';
import { stringify } from 'yaml';
import { readTopic } from '../controllers/topics.ts';
import { exportedTopic } from '../core/topic/export.ts';
import type { RunCommand } from './command.ts';

export const exportTopics: RunCommand = async ({ operands: [cluster, ...names], client, print }) => {
  if (cluster === undefined) throw new Error('name the Kafka resource to which the topics will belong');
  await using admin = Kafka.fromProperties(new Map([['bootstrap.servers', 'localhost:9092'], ...client])).admin();
  // By default, skip internal topics such as `__skarab_rebalancer`: the services that use them also manage them.
  const all =
    names.length > 0
      ? names
      : (await admin.listTopics()).map(({ name }) => name).filter((name) => !name.startsWith('__'));
  for (const described of await admin.describeTopics(all)) {
    // Pass 0 as the expected replica count. It never matches, so `readTopic` always checks for reassignments in
    // progress.
    const topic = exportedTopic(await readTopic(admin, described, 0), cluster);
    // Kubernetes reads YAML 1.1, in which a name such as `no` needs quotes.
    print(`---\n${stringify(topic, { version: '1.1' }).trimEnd()}`);
  }
  return 0;
};
