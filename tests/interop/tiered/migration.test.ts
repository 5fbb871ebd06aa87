/**
 * A node changes between Skarab and JVM Kafka with Aiven's plugin. Its properties file, its log directory and its
 * objects stay the same.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Kafka } from '@skarab/client';
import { type RemoteSegment, SegmentState } from '@skarab/tiered';
import { pluginFormats } from '@skarab/tiered/objects/testing';
import { aivenBrokerProperties } from '../../harness/tiered/aiven-plugin.ts';
import { isFullRun } from '../../harness/time-limits.ts';
import { pollUntil, requireTools, startCluster } from '../cluster/harness.ts';
import { requireThirdParty, scratchDirectory } from '../harness.ts';
import { assertDumpAgrees, segmentsOf } from './remote-metadata.ts';
import { PATIENCE_MS, SEGMENT_BYTES, TieredTopic } from './tiered-topic.ts';

type Kind = 'ours' | 'jvm';

function logKeyOf({ topic, topicId, partition, startOffset, id }: RemoteSegment): string {
  return `${topic}-${topicId}/${partition}/${String(startOffset).padStart(20, '0')}-${id}.log`;
}

async function migrate(t: TestContext, format: Record<string, string>, kinds: readonly Kind[]): Promise<void> {
  const [software, tools] = [await requireThirdParty(t, 'aiven'), await requireTools(t)];
  if (software === undefined || tools === undefined) return;

  const root = await scratchDirectory(t);
  const cluster = await startCluster(t, {
    nodes: [{ id: 1, roles: 'broker,controller', distribution: tools[kinds[0]!] }],
    properties: aivenBrokerProperties(software.aiven, root, format),
  });
  const node = cluster.node(1);
  const kafka = new Kafka({ bootstrapServers: cluster.bootstrapServers });
  await using admin = kafka.admin();
  const [kept, expiring] = [new TieredTopic(kafka, admin, 'kept'), new TieredTopic(kafka, admin, 'expiring')];
  await kept.create([1]);
  await expiring.create([1], { 'retention.bytes': 3 * SEGMENT_BYTES });
  const isStored = (segment: RemoteSegment) => existsSync(join(root, format['key.prefix']!, logKeyOf(segment)));

  for (const [index, kind] of kinds.entries()) {
    // The first node may still be creating the files of the metadata topic.
    const inherited = index === 0 ? [] : (await segmentsOf(node.dataDir, 'expiring')).filter(isStored);
    if (index > 0) {
      assert.notEqual(inherited.length, 0);
      await node.replaceWith(tools[kind]);
      await kept.assertReadable();
    }

    await Promise.all([kept.append(12), expiring.append(12)]);
    await Promise.all([kept.untilRemote(-90), expiring.untilRemote(-90)]);
    await kept.assertReadable();
    const isDeleted = ({ id, state }: RemoteSegment) =>
      state === SegmentState.DELETE_FINISHED || inherited.every((segment) => segment.id !== id);
    const poll = () => segmentsOf(node.dataDir, 'expiring');
    await pollUntil(poll, (segments) => segments.every(isDeleted), `${kind} to delete by retention`, PATIENCE_MS);
    assert.deepEqual(inherited.filter(isStored), []);
  }

  await node.stop();
  // A stop may interrupt a copy, but no finished one is repeated.
  const copied = (await segmentsOf(node.dataDir, 'kept')).filter(({ state }) => state === SegmentState.COPY_FINISHED);
  assert.deepEqual(
    copied.map(({ startOffset }) => startOffset),
    [0, ...copied.slice(0, -1).map(({ nextOffset }) => nextOffset)],
  );
  assert.ok(copied.every(isStored));
  await assertDumpAgrees(tools, node.dataDir);
}

for (const [name, format] of pluginFormats(4096)) {
  const more = { skip: !isFullRun && 'only in a full run' };
  test(`changes to JVM Kafka and back, with objects that are ${name}`, name === 'both' ? more : {}, (t) =>
    migrate(t, format, ['ours', 'jvm', 'ours']),
  );
  if (name === 'both')
    test('changes from JVM Kafka and back, with compression and encryption', (t) =>
      migrate(t, format, ['jvm', 'ours', 'jvm']));
}
