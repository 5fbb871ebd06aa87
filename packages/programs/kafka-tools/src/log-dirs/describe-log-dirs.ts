/** `--describe` of `skarab log-dirs`. */

import { StateError } from '@skarab/base';
import type { LogDir } from '@skarab/client';
import { allResults, describeLogDirs as describeThem } from '@skarab/client/admin';
import { exceptionClass } from '../client/api-exception.ts';
import { parseBrokerId } from '../command-line.ts';
import type { LogDirsContext } from './log-dirs-options.ts';

export async function describeLogDirs({ args, stdout, connect }: LogDirsContext): Promise<void> {
  const topics = namesIn(args.value('topic-list'));
  const wanted = [...new Set(namesIn(args.value('broker-list')).map(parseBrokerId))];
  const client = await connect();
  const present = (await client.describeCluster()).brokers.map(({ brokerId }) => brokerId).sort((a, b) => a - b);
  const missing = wanted.filter((id) => !present.includes(id));
  if (missing.length > 0)
    throw new StateError(
      `ERROR: The given brokers do not exist from --broker-list: ${missing.join(',')}. Current existent brokers: ${present.join(',')}`,
    );

  const isForPeople = !args.has('json');
  if (isForPeople) stdout.write('Querying brokers for log directories information\n');
  const selected = wanted.length === 0 ? present : wanted;
  const described = allResults(await describeThem(client, selected));
  if (isForPeople) stdout.write(`Received log directory information from brokers ${selected.join(',')}\n`);

  const brokers = described.map(({ brokerId: broker, logDirs }) => ({
    broker,
    logDirs: logDirs.map((directory) => directoryJson(directory, topics)),
  }));
  stdout.write(`${JSON.stringify({ brokers, version: 1 })}\n`);
}

const namesIn = (list = ''): string[] => list.split(',').filter(Boolean);

function directoryJson({ path: logDir, error, replicas }: LogDir, wanted: readonly string[]): unknown {
  const partitions = replicas
    .filter(({ topic }) => wanted.length === 0 || wanted.includes(topic))
    .map(({ topic, partition, ...sizes }) => ({ partition: `${topic}-${partition}`, ...sizes }));
  return { partitions, error: error === undefined ? null : exceptionClass(error), logDir };
}
