/** A bucket in a directory, clusters that tier to it, and the commands that compare the two. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Kafka, text } from '@skarab/client';
import { runProgram } from '@skarab/command-line/testing';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { skarab } from '../src/skarab.ts';
import { rebuildCommand } from '../src/tiered/rebuild-command.ts';
import { verifyStorageCommand } from '../src/tiered/verify-storage-command.ts';

export const TOPIC = 'orders';
/** Each `padded` record gets a segment of its own. */
export const TIERED = {
  'remote.storage.enable': 'true',
  'internal.segment.bytes': '1024',
  'local.retention.bytes': '1',
};
export const padded = (name: string): string => name.padEnd(800);

const program = skarab([rebuildCommand, verifyStorageCommand], '1.2.3');

export function newBucket(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'tiered-'));
  const [root, file] = [mkdtempSync(join(directory, 'bucket-')), join(directory, 'server.properties')];
  const url = pathToFileURL(root).href;
  writeFileSync(file, `rsm.config.url=${url}\n`);

  const config = {
    'rsm.config.url': url,
    'rlmm.config.remote.log.metadata.topic.num.partitions': '2',
    'remote.log.manager.task.interval.ms': '50',
    'log.retention.check.interval.ms': '50',
    'log.initial.task.delay.ms': '0',
  };

  /** What ends before the directory is removed, the last one first. */
  const closers: (() => Promise<unknown>)[] = [];
  t.after(async () => {
    for (const close of closers.toReversed()) await close();
    rmSync(directory, { recursive: true });
  });

  const paths = (suffix: string): string[] =>
    readdirSync(root, { recursive: true, encoding: 'utf8' })
      .filter((key) => key.startsWith(TOPIC) && key.endsWith(suffix))
      .map((key) => join(root, key))
      .sort();
  return { directory, file, config, closers, paths };
}

/** Returns the clients of a cluster, once it has its metadata topic. */
export async function connect({ file, closers }: ReturnType<typeof newBucket>, bootstrapServers: string) {
  const kafka = new Kafka({ bootstrapServers });
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  const close = () => Promise.all([admin.close(), producer.close()]);
  closers.push(close);
  await eventually(() => admin.describeTopics('__remote_log_metadata'));
  const offset = async (at: 'earliest' | 'earliest-local' | 'latest', partition = 0): Promise<number> =>
    (await admin.listOffsets({ topic: TOPIC, partition, at })).offset;

  return {
    kafka,
    admin,
    close,
    offset,
    run: (command: string, ...args: string[]) =>
      runProgram(program, [command, file, '--bootstrap-server', bootstrapServers, ...args]),
    /** Returns the offsets of the records. */
    async produce(names: readonly string[], partition = 0): Promise<number[]> {
      const offsets: number[] = [];
      for (const name of names)
        offsets.push((await producer.send({ topic: TOPIC, partition, value: padded(name) })).offset);
      return offsets;
    },
    untilRemote: (end: number, partition = 0) =>
      eventually(async () => (await offset('earliest-local', partition)) >= end),
    /** Returns the committed records up to the one at `lastOffset`, each as offset and name. */
    async consume(lastOffset: number, partition = 0): Promise<string[]> {
      const consumer = kafka.consumer({ value: text, isolationLevel: 'read_committed', autoOffsetReset: 'earliest' });
      consumer.assign([{ topic: TOPIC, partition }]);
      const records: string[] = [];
      for await (const record of consumer) {
        if (record.offset <= lastOffset) records.push(`${record.offset} ${record.value!.trim()}`);
        if (record.offset >= lastOffset) break;
      }
      await consumer.close();
      return records;
    },
  };
}
