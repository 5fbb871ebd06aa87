/** Skarab and Aiven's plugin read each other's objects. No broker takes part. */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { silentLogger, systemClock, systemRandom } from '@skarab/base';
import { MemoryStorage } from '@skarab/storage';
import { openSegmentStore, parseStoreSettings } from '@skarab/tiered/objects';
import {
  assertReadable,
  PLUGIN_DATA,
  PLUGIN_SAMPLE,
  pluginFormats,
  sampleSegment,
  unpaced,
} from '@skarab/tiered/objects/testing';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { aivenBrokerProperties } from '../../harness/tiered/aiven-plugin.ts';
import { requireThirdParty, scratchDirectory, writeProperties } from '../harness.ts';

const PREFIX = 'rsm.config.';
const context = { clock: systemClock, random: systemRandom, logger: silentLogger, storage: new MemoryStorage() };
const hex = (bytes: Uint8Array | null): string => Buffer.from(bytes!).toString('hex');

async function openStore(directory: string, side: 'ours' | 'theirs', format: Record<string, string>) {
  const ofBroker = Object.entries(aivenBrokerProperties('', join(directory, side), format));
  const ofPlugin = ofBroker.filter(([name]) => name.startsWith(PREFIX));
  const properties = Object.fromEntries(ofPlugin.map(([name, value]) => [name.slice(PREFIX.length), value]));
  await mkdir(join(directory, side), { recursive: true });
  await writeProperties(join(directory, `${side}.properties`), properties);
  return openSegmentStore(parseStoreSettings(new Map(Object.entries(properties))), context);
}

/** Stores a segment with Skarab, and writes its files for the plugin. */
async function prepare(directory: string, format: Record<string, string>, sample: typeof PLUGIN_SAMPLE) {
  const [ours, theirs] = [await openStore(directory, 'ours', format), await openStore(directory, 'theirs', format)];
  const custom = hex(await ours.copy(sample.segment, sample.files, unpaced));
  const { topic, topicId, partition, id, startOffset } = sample.segment;
  await writeFile(join(directory, 'segment'), [topic, topicId, partition, id, startOffset, custom].join(' '));
  for (const [name, bytes] of Object.entries({ log: sample.log, ...sample.files.indexes }))
    if (bytes !== null) await writeFile(join(directory, name), bytes);
  return { directory, sample, theirs, custom };
}

test('the plugin reads our objects with their checksums, and we read its objects: plain, compressed, encrypted and both', async (t) => {
  const [software, jvm] = [await requireThirdParty(t, 'aiven'), await requireKafkaJvm(t)];
  if (software === undefined || jvm === undefined) return;
  const root = await scratchDirectory(t);
  const cases: Awaited<ReturnType<typeof prepare>>[] = [];

  // Several chunks with a short last one, exactly one chunk, and chunks of several pages.
  for (const [sample, chunkSize] of [
    [PLUGIN_SAMPLE, 1024],
    [sampleSegment(4096, 2), 4096],
    [sampleSegment(2_000_000, 4), 600_000],
  ] as const)
    for (const [name, format] of pluginFormats(chunkSize))
      cases.push(await prepare(join(root, `${name}-${chunkSize}`), format, sample));

  const sized = await prepare(
    join(root, 'sized'),
    { 'custom.metadata.fields.include': 'REMOTE_SIZE' },
    sampleSegment(100_000),
  );
  const classes = `${await jvm.compile(join(import.meta.dirname, 'java/PluginExchange.java'))}:${software.aiven}`;
  const { code, stdout, stderr } = await jvm.runClass(
    'PluginExchange',
    [...cases, sized].map(({ directory }) => directory),
    { classes },
  );
  assert.equal(code, 0, stderr);

  const customs = stdout.trim().split('\n');
  // The manifests differ in size, which only changes the lower bits of the varlong.
  assert.equal(customs.pop()!.replace(/^(010003)..../, '$1'), sized.custom.replace(/^(010003)..../, '$1'));
  assert.deepEqual(
    customs,
    cases.map(({ custom }) => custom),
  );

  const objects: Record<string, string> = {};
  for (const { directory, sample, theirs, custom } of cases) {
    await assertReadable(theirs, {
      ...sample,
      segment: { ...sample.segment, customMetadata: Buffer.from(custom, 'hex') },
    });
    for (const key of sample === PLUGIN_SAMPLE ? theirs.keysOf(sample.segment) : [])
      objects[key] = await readFile(join(directory, 'theirs', key), 'base64');
  }

  if (process.env['SKARAB_RECORD'] === '1')
    await writeFile(join(PLUGIN_DATA, 'objects.json'), `${JSON.stringify(objects, null, 2)}\n`);
});
