import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, existsSync, mkdtempSync, openSync, readdirSync, rmSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { foregroundClock, systemClock } from '@skarab/base';
import { needsPosix } from '../../../../tests/harness/platforms.ts';
import { checkStore } from './check-store.ts';
import { DirectoryStore } from './directory-store.ts';
import { objectStoreContract } from './testing/index.ts';

const { signal } = new AbortController();

function newStore(t: TestContext): { root: string; store: DirectoryStore } {
  const root = mkdtempSync(join(tmpdir(), 'objects-'));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  return { root, store: new DirectoryStore({ root, clock: systemClock }) };
}

test('the store in a directory keeps the contract', (t) => objectStoreContract(t, newStore(t).store));

test('refuses keys that would leave the directory', async (t) => {
  const { store } = newStore(t);
  for (const key of ['../a', 'a/../../b', '/etc/passwd', 'a\\..\\b', '', '.uploads/a'])
    for (const call of [
      () => store.put(key, [], { signal }),
      () => store.get(key, signal),
      () => store.delete(key, signal),
    ])
      await assert.rejects(call, { code: 'REFUSED', message: /does not name a file/ });
});

test('a deletion removes the file of an unfinished upload, which then fails', async (t) => {
  const { root, store } = newStore(t);
  async function* pieces(): AsyncGenerator<Uint8Array> {
    yield Uint8Array.of(1);
    assert.deepEqual(await Array.fromAsync(store.list('', signal)), []);
    await store.delete('a/b', signal);
    assert.deepEqual(readdirSync(root), []);
  }
  await assert.rejects(store.upload('a/b', pieces(), signal), { name: 'ObjectStoreError' });
  assert.equal(await store.describe('a/b', signal), undefined);
});

test('a directory that has vanished is refused, and neither taken for empty nor created again', async (t) => {
  const { root, store } = newStore(t);
  rmSync(root, { recursive: true });
  for (const call of [
    () => checkStore(store, 'a', signal),
    () => store.get('a', signal),
    () => store.delete('a', signal),
  ])
    await assert.rejects(call, { code: 'REFUSED', message: /does not exist; create or mount it/ });
  assert.ok(!existsSync(root));
});

test('calls that hang leave threads for other files, also after their deadlines', needsPosix, async (t) => {
  const { root, store } = newStore(t);
  const impatient = new DirectoryStore({ root, clock: foregroundClock, timeoutMs: 1 });
  // Opening a FIFO blocks until it has a writer.
  const fifo = join(root, 'fifo');
  execFileSync('mkfifo', [fifo]);
  const read = () => impatient.read('fifo', { position: 0, size: 1, signal, receive: () => assert.fail() });
  const expires = (call: Promise<unknown>) => assert.rejects(call, /no response within 1 ms/);
  let writer: number | undefined;

  const unblock = (): void => {
    writer ??= openSync(fifo, 'r+');
  };

  const rescue = setTimeout(unblock, 60_000);
  try {
    for (let round = 0; round < 3; round++) await Promise.all(Array.from({ length: 32 }, () => expires(read())));
    await expires(impatient.put('late', [], { signal }));
    await stat(root);
    assert.equal(writer, undefined, 'no thread was free');
  } finally {
    clearTimeout(rescue);
    unblock();
  }

  await store.put('a', [], { signal });
  assert.deepEqual(readdirSync(root).sort(), ['a', 'fifo']);
  closeSync(writer!);
});
