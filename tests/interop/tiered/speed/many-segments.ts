/**
 * The start of a Skarab node whose metadata has very many remote segments. They have no objects, because a start reads
 * none.
 */
import { readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { randomUuid, systemRandom, type Uuid } from '@skarab/base';
import { type Results, residentOf } from '@skarab/bench';
import {
  encodeSegmentEvent,
  metadataPartitionOf,
  REMOTE_LOG_METADATA_TOPIC,
  type RemoteSegment,
  SegmentState,
} from '@skarab/tiered';
import { type Stage, waitFor } from './stage.ts';

const [TOPIC, PARTITIONS, METADATA_PARTITIONS, RECORDS_PER_SEGMENT] = ['years', 100, 50, 1_000_000];
const partitions = Array.from({ length: PARTITIONS }, (_, partition) => partition);

async function appendMetadata({ kafka, admin }: Stage, topicId: Uuid, count: number): Promise<void> {
  const topic = REMOTE_LOG_METADATA_TOPIC;
  await waitFor(topic, async () => (await admin.listTopics()).some(({ name }) => name === topic));
  await using producer = kafka.producer({ batchSize: 262_144, lingerMs: 100 });

  for (const partition of partitions) {
    const to = { topic, partition: metadataPartitionOf(topicId, partition, METADATA_PARTITIONS) };

    for (let index = 0; index < count; index++) {
      const startOffset = index * RECORDS_PER_SEGMENT;
      const segment: Omit<RemoteSegment, 'state'> = {
        topic: TOPIC,
        topicId,
        partition,
        id: randomUuid(systemRandom.bytes),
        customMetadata: null,
        startOffset,
        nextOffset: startOffset + RECORDS_PER_SEGMENT,
        size: 1 << 30,
        maxTimestamp: Date.now(),
        epochs: [{ epoch: 0, startOffset }],
        hasAborts: false,
      };
      for (const state of [SegmentState.COPY_STARTED, SegmentState.COPY_FINISHED])
        if (!producer.write({ ...to, value: encodeSegmentEvent({ ...segment, state }, 1, Date.now()) }))
          await producer.drained();
    }
  }
}

/** Makes each local log begin where the remote segments end. */
async function moveLogs(dataDir: string, endOffset: number): Promise<void> {
  for (const partition of partitions) {
    const directory = join(dataDir, `${TOPIC}-${partition}`);
    for (const name of await readdir(directory)) if (name.startsWith('0')) await rm(join(directory, name));
    await writeFile(join(directory, `${String(endOffset).padStart(20, '0')}.log`), '');
    await writeFile(join(directory, 'leader-epoch-checkpoint'), '0\n1\n0 0\n');
  }
}

/** Returns the runs with the snapshots, and one without them. */
export async function startsWith(stage: Stage, segmentCount: number, rounds: number): Promise<Map<string, Results[]>> {
  const { node, kafka } = stage;
  const configs = { 'remote.storage.enable': true, 'retention.ms': -1 };
  const { topicId } = await stage.admin.createTopics({ name: TOPIC, partitions: PARTITIONS, configs });
  const endOffset = (segmentCount / PARTITIONS) * RECORDS_PER_SEGMENT;
  await stage.admin.listOffsets(partitions.map((partition) => ({ topic: TOPIC, partition })));
  await appendMetadata(stage, topicId, segmentCount / PARTITIONS);
  await node.stop();
  await moveLogs(node.dataDir, endOffset);

  const start = async (): Promise<Results> => {
    const startMs = performance.now();
    await node.start();
    const startedMs = performance.now() - startMs;
    await using admin = kafka.admin();
    const queries = partitions.map((partition) => ({ topic: TOPIC, partition, at: 'latest-tiered' as const }));
    const isReady = async () => (await admin.listOffsets(queries)).every(({ offset }) => offset === endOffset - 1);
    await waitFor('the metadata to be read', isReady, 50);
    const [readyMs, cpuMs] = [performance.now() - startMs, 1000 * stage.cpuSeconds];
    await sleep(1000);

    const { nowMiB, peakMiB } = residentOf(node.pid!)!;
    await node.stop();
    return {
      'ms until local records are served': startedMs,
      'ms until remote records are served': readyMs,
      'CPU ms': cpuMs,
      'MiB a second later': nowMiB,
      'peak MiB': peakMiB,
    };
  };

  for (const name of await readdir(node.dataDir))
    if (name.startsWith('remote-log-metadata.')) await rm(join(node.dataDir, name));
  const [fromTopic, fromSnapshots] = [[await start()], [] as Results[]];
  for (let round = 0; round < rounds; round++) fromSnapshots.push(await start());
  return new Map(Object.entries({ snapshots: fromSnapshots, topic: fromTopic }));
}
