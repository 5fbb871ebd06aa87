/** The files that only Skarab has. `unknown-formats.system.test.ts` has their newer versions. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryStorage } from '@skarab/storage';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../tests/harness/formats.ts';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { trackDirectories } from '../src/node/known-directories.ts';

const COMMITTED = '/data/__cluster_metadata-0/committed-offset';
const withoutDigits = (text: string): string => text.replace(/\d/g, '0');

test('a node writes the frozen formats, and stops if the frozen committed offset is beyond its log', async () => {
  const storage = new MemoryStorage();
  const start = () => startInMemoryNode('/data', { 'log.dirs': '/data' }, { storage });
  const read = (path: string): string => Buffer.from(storage.readFile(path)!).toString();
  const node = await start();
  assertFrozen('opening-time', read('/data/.skarab_opened'), withoutDigits);
  await node.stop();
  assertFrozen('committed-offset', read(COMMITTED), withoutDigits);

  storage.replaceFile(COMMITTED, Buffer.from(sampleOf('committed-offset', 'v1')));
  await assert.rejects(start(), /it was committed up to 123456,/);
});

test('the known directories have their frozen format, and show whether a disk is missing', async () => {
  const storage = new MemoryStorage();
  const path = '/data/.skarab_directories';
  const hasAll = (...ids: string[]) => trackDirectories(storage, '/data', ids, false);
  storage.makeDirectory('/data');
  assert.equal(await hasAll('a'), false, 'JVM Kafka has used the directory');
  await trackDirectories(storage, '/data', ['a', 'b'], true);
  assertFrozen('known-directories', Buffer.from(storage.readFile(path)!).toString());

  storage.replaceFile(path, Buffer.from(sampleOf('known-directories', 'v1')));
  assert.deepEqual([await hasAll('a', 'b'), await hasAll('a', 'b', 'c'), await hasAll('a', 'b')], [true, true, false]);
  const newer = newerVersionOf('known-directories');
  storage.replaceFile(path, Buffer.from(newer.json('{}')));
  await assert.rejects(hasAll('a'), newer.message);
});
