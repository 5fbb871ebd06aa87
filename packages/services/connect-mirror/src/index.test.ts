import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Kafka } from '@skarab/client';
import { type Properties, type SourceConnector, validateConnector } from '@skarab/connector';
import { plugins } from './index.ts';

const [source, checkpoint, heartbeat] = plugins as [SourceConnector, SourceConnector, SourceConnector];
const VALID = {
  'source.cluster.alias': 'A',
  'source.cluster.bootstrap.servers': 'a:1',
  'target.cluster.bootstrap.servers': 'b:1',
};

test('rejects a bad setting with its name and what is allowed', async () => {
  const problemsOf = async (more: Properties, connector = source): Promise<string> =>
    (
      await validateConnector(
        connector,
        { ...VALID, ...more },
        { kafka: (properties) => Kafka.fromProperties(properties) },
      )
    )
      .map(({ setting, message }) => `${setting}: ${message}`)
      .join();

  assert.equal(await problemsOf({}), '');
  assert.match(
    await problemsOf({ 'replication.policy.class': 'com.example.Mine' }),
    /cannot be loaded.*one of: .*DefaultReplicationPolicy.*only keeps the names/,
  );
  assert.match(await problemsOf({ topics: 'a(' }), /^topics: .*Invalid regex/);
  assert.match(
    await problemsOf({ 'source.consumer.fetch.max.bytes': 'many' }),
    /consumer of the source.*fetch\.max\.bytes/,
  );
  assert.match(await problemsOf({ 'exactly.once.support': 'required' }), /isolation\.level=read_committed/);
  assert.match(await problemsOf({ 'emit.offset-syncs.enabled': 'false' }, checkpoint), /without offset syncs/);
});

test('rejects an offset that no task could use, but deletes any', () => {
  const alter = (sourcePartition: Record<string, string | number>, sourceOffset: { offset: string | number } | null) =>
    source.alterOffsets!(undefined as never, [{ sourcePartition, sourceOffset }]);
  const partition = { cluster: 'A', partition: 0, topic: 't' };
  assert.equal(alter(partition, { offset: 7 }), true);
  assert.equal(alter({}, null), true);
  assert.throws(() => alter(partition, { offset: '7' }), /'offset' key/);
  assert.throws(() => alter({ ...partition, partition: -1 }, { offset: 7 }), /'partition' key/);
});

test('accepts heartbeats without the address of a target', async () => {
  assert.deepEqual(await validateConnector(heartbeat, { 'source.cluster.alias': 'source' }), []);
});
