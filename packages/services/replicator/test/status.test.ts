/** Snapshots of a flow whose source is in use. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { partitionProblems } from '../src/core/flow-snapshot.ts';
import { openFlow } from '../src/flow-clients.ts';
import { FlowReader } from '../src/flow-reader.ts';
import { Replicator, readStatus } from '../src/index.ts';
import { EXACTLY_ONCE, fileOf, produce, startSide } from './two-clusters.ts';

test('the lag is known although records are produced and replicated while the snapshot is read', async (t) => {
  const [a, b] = await Promise.all([startSide(t), startSide(t)]);
  await a.admin.createTopics({ name: 't', partitions: 1 });
  const properties = fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers, EXACTLY_ONCE);
  await using _ = await Replicator.start({ properties });
  const replicateOne = async (): Promise<void> => {
    await produce(a, 't', ['record']);
    await eventually(async () => assert.equal((await readStatus({ properties }))[0]!.topics[0]!.lag, 0));
  };
  await replicateOne();

  await using reader = new FlowReader(openFlow({ properties }));
  const { source } = reader.clients;
  const listOffsets = source.listOffsets.bind(source);
  let overtaken = Promise.resolve();
  // Each offset that the source returns is out of date before the reader sees it.
  source.listOffsets = (async (...args: Parameters<typeof listOffsets>) => {
    const offsets = await listOffsets(...args);
    overtaken = overtaken.then(replicateOne);
    await overtaken;
    return offsets;
  }) as typeof listOffsets;

  const snapshot = await reader.read();
  assert.deepEqual(partitionProblems(snapshot), []);
  assert.ok(snapshot.partitions[0]!.position! <= snapshot.partitions[0]!.source!.end);
});
