/**
 * The objects of a request must be garbage soon after its response. V8 has once compiled the way of produce requests
 * such that they survived until the next full collection: behaviour was the same, but each request took half as much
 * CPU time again.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { awaitLeaders, createTopic, rawFetch, rawProduce, singleLeader } from '@skarab/load';
import { fetchApi, produceApi } from '@skarab/protocol';
import { systemOf } from '../systems/catalogue.ts';
import { createNodeFiles } from '../systems/node-files.ts';
import { ServerNode } from '../systems/server-node.ts';

const PARTITIONS = 12;
const BATCHES_PER_PARTITION = 100;
const SECONDS = 4;
const MAX_ROUNDS = 20;
const MIN_SCAVENGES = 25;
/** Of the roughly 3 MiB between two collections. The bug made 0.7 MiB survive. */
const MAX_SURVIVING_MIB = 0.3;
const TRACE_COLLECTIONS = 'import{setFlagsFromString}from"node:v8";setFlagsFromString("--trace-gc")';

/** Returns the median growth of the heap from one collection of young objects to the next, in MiB. */
function survivingMiB(log: string): number {
  const heaps = [...log.matchAll(/(Scavenge|Mark-Compact) .*?-> ([\d.]+) \(/g)];
  const growth = heaps.flatMap(([, kind, mib], i) =>
    i > 0 && kind === 'Scavenge' && heaps[i - 1]![1] === kind ? [Number(mib) - Number(heaps[i - 1]![2])] : [],
  );
  assert.ok(growth.length > 10, `${growth.length} of ${heaps.length} collections`);
  return growth.sort((a, b) => a - b)[growth.length >> 1]!;
}

test('the objects of produce and fetch requests do not survive a collection', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'collections-'));
  t.after(() => rm(directory, { recursive: true, force: true }));
  const [files] = await createNodeFiles(directory, 'skarab', 1, {});
  const node = new ServerNode(systemOf('skarab', undefined as never), files!);
  await node.format();
  process.env['NODE_OPTIONS'] = `--import=data:text/javascript,${encodeURIComponent(TRACE_COLLECTIONS)}`;
  t.after(() => node.kill());
  await node.start(1);

  const { client } = node;
  await createTopic(client, 'load', PARTITIONS);
  const topic = await awaitLeaders(client, 'load', PARTITIONS);
  const load = { leaders: singleLeader(files!.address, PARTITIONS), topic, size: 1124, connections: 4, window: 8 };
  const marks = { onBegin: () => {}, onEnd: () => {} };
  const log = (): string => readFileSync(files!.logFile, 'utf8');
  const options = { ...load, seconds: SECONDS, requests: Number.POSITIVE_INFINITY };
  // A busy machine serves fewer requests in a round, so the rounds continue until there are enough collections.
  const measure = async (round: () => Promise<unknown>): Promise<number> => {
    const start = log().length;
    for (let count = 0; count < MAX_ROUNDS && log().slice(start).split('Scavenge').length < MIN_SCAVENGES; count++)
      await round();
    return survivingMiB(log().slice(start));
  };
  const surviving = [
    await measure(() => rawProduce({ ...options, version: client.versionOf(produceApi) }, -1, marks)),
    await measure(() => rawFetch({ ...options, version: client.versionOf(fetchApi) }, BATCHES_PER_PARTITION, marks)),
  ];
  t.diagnostic(`surviving MiB: ${surviving.join(', ')}`);
  assert.ok(Math.max(...surviving) < MAX_SURVIVING_MIB, `surviving MiB: ${surviving.join(', ')}`);
});
