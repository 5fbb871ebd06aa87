/**
 * One log directory of a node hangs until the test releases it. Meanwhile the other one and the metadata must go on.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, existsSync, openSync, renameSync } from 'node:fs';
import { test } from 'node:test';
import { ApiKey, type CreateTopicsResponse, newCreatableTopic, newCreateTopicsRequest } from '@skarab/protocol';
import { connectTo, scratchDirectory, skarab, startBroker } from '../../harness/raw-client/brokers.ts';
import { appendAt, BATCH_RECORDS, readRemains } from './filled-log.ts';
import { createTopics } from './topics.ts';

const PARTITIONS = 24;

for (const calls of ['write,writev', 'fsync,fdatasync']) {
  test(`a directory whose ${calls} hang stops neither another one nor the metadata`, async (t) => {
    const root = await scratchDirectory(t);
    const pipe = `${root}/pipe`;
    const { port } = await startBroker(t, skarab, {
      properties: { 'log.dirs': `${root}/healthy,${root}/hanging`, 'metadata.log.dir': `${root}/metadata` },
      env: {
        NODE_OPTIONS: `--import=${new URL('hanging-disk-preload.ts', import.meta.url)}`,
        HANGING_DIRECTORY: `${root}/hanging`,
        HANGING_PIPE: pipe,
        HANGING_CALLS: calls,
      },
    });
    const [client, waiting] = [await connectTo(t, port), await connectTo(t, port)];
    await createTopics(client, [{ name: 'events', partitions: PARTITIONS, configs: { 'flush.messages': '1' } }]);

    const partitionsIn = (name: string): number[] =>
      Array.from({ length: PARTITIONS }, (_, i) => i).filter((i) => existsSync(`${root}/${name}/events-${i}`));
    const append = (by: typeof client, name: string, offset: number) =>
      appendAt(by, 'events', new Map(partitionsIn(name).map((partition) => [partition, offset])), Date.now());
    await append(client, 'hanging', 0);

    execFileSync('mkfifo', [pipe]);
    let isAcknowledged = false;
    const hanging = append(waiting, 'hanging', BATCH_RECORDS).then(() => (isAcknowledged = true));
    for (let round = 0; round < 5; round++) await append(client, 'healthy', round * BATCH_RECORDS);
    const topic = newCreatableTopic({ name: 'more', numPartitions: 4, replicationFactor: 1 });
    const request = newCreateTopicsRequest({ timeoutMs: 60_000, topics: [topic] });
    assert.equal((await client.call<CreateTopicsResponse>(ApiKey.CREATE_TOPICS, 7, request)).topics[0]?.errorCode, 0);
    await append(client, 'healthy', 5 * BATCH_RECORDS);
    assert.equal(isAcknowledged, false);

    renameSync(pipe, `${pipe}.released`);
    closeSync(openSync(`${pipe}.released`, 'r+'));
    await hanging;
    const { right } = await readRemains(client, 'events', partitionsIn('hanging')[0]!);
    assert.equal(right, 2 * BATCH_RECORDS);
  });
}
