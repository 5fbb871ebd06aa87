/** The tests that every object store must pass. */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { randomBytes } from 'node:crypto';
import type { TestContext } from 'node:test';
import { checkStore } from '../check-store.ts';
import type { ObjectStore } from '../object-store.ts';

const { signal } = new AbortController();
const parts = (...texts: string[]): Uint8Array[] => texts.map((text) => Buffer.from(text));

/**
 * Runs the tests as subtests of `t`, on an empty store. Set `isCrude` for an emulator that ignores conditional writes
 * and rejects empty objects.
 */
export async function objectStoreContract(t: TestContext, store: ObjectStore, { isCrude = false } = {}): Promise<void> {
  const textOf = async (key: string): Promise<string> => Buffer.from((await store.get(key, signal))!.bytes).toString();

  await t.test('returns what was put, under a key with special characters', async () => {
    const key = 'a b/year=2026/ü%2F+0+1.json';
    const info = await store.put(key, parts('one', '', 'two'), { signal });
    assert.equal(await textOf(key), 'onetwo');
    assert.deepEqual(await store.describe(key, signal), { size: 6, version: info.version });
  });

  await t.test('stores an object of many megabytes', async () => {
    const large = [randomBytes(3_000_001), randomBytes(5), randomBytes(3_000_000)];
    await store.put('large', large, { signal });
    assert.ok(Buffer.concat(large).equals((await store.get('large', signal))!.bytes));
  });

  await t.test('returns undefined for a key without an object', async () => {
    assert.deepEqual(
      [await store.get('missing', signal), await store.describe('missing', signal)],
      [undefined, undefined],
    );
  });

  await t.test('refuses a put that would replace another version', { skip: isCrude }, async () => {
    const first = await store.put('guarded', parts('1'), { signal, replaces: null });
    await assert.rejects(store.put('guarded', parts('2'), { signal, replaces: null }), { code: 'CONFLICT' });
    await store.put('guarded', parts('3'), { signal, replaces: first.version });
    await assert.rejects(store.put('guarded', parts('4'), { signal, replaces: first.version }), { code: 'CONFLICT' });
    await assert.rejects(store.put('gone', parts('5'), { signal, replaces: first.version }), { code: 'CONFLICT' });
    assert.equal(await textOf('guarded'), '3');
  });

  await largeObjectsContract(t, store, isCrude);
}

/** Yields `bytes` in pieces that share one buffer, and then throws `error` if it is given. */
export async function* piecesOf(bytes: Uint8Array, error?: Error): AsyncGenerator<Uint8Array> {
  const piece = Buffer.alloc(700_001);
  for (let position = 0; position < bytes.length; position += piece.length) {
    const next = bytes.subarray(position, position + piece.length);
    piece.set(next);
    yield piece.subarray(0, next.length);
  }
  if (error !== undefined) throw error;
}

async function largeObjectsContract(t: TestContext, store: ObjectStore, isCrude: boolean): Promise<void> {
  const large = randomBytes(17 << 20);
  const rangeOf = async (key: string, position: number, size: number): Promise<Buffer | undefined> => {
    const pieces: Buffer[] = [];
    const count = await store.read(key, {
      position,
      size,
      signal,
      receive: (piece) => pieces.push(Buffer.from(piece)),
    });
    return count === undefined ? undefined : Buffer.concat(pieces, count);
  };
  const keysOf = async (prefix: string): Promise<string[]> =>
    (await Array.fromAsync(store.list(prefix, signal))).map(({ key, size }) => `${key}:${size}`).sort();

  await t.test('uploads objects of no, one, exactly two and several parts', async () => {
    for (const size of [isCrude ? 1 : 0, 1000, 16 << 20, large.length]) {
      await store.upload(`up/${size}`, piecesOf(large.subarray(0, size)), signal);
      assert.ok(large.subarray(0, size).equals((await store.get(`up/${size}`, signal))!.bytes));
    }
  });

  await t.test('reads a range, and only the part of it that the object has', async () => {
    assert.ok(
      large.subarray(8_000_000, 9_000_000).equals((await rangeOf(`up/${large.length}`, 8_000_000, 1_000_000))!),
    );
    assert.deepEqual(await rangeOf('up/1000', 0, 1), large.subarray(0, 1));
    assert.deepEqual(await rangeOf('up/1000', 990, 100), large.subarray(990, 1000));
    assert.deepEqual(await rangeOf('up/1000', 2000, 100), Buffer.alloc(0));
    assert.equal(await rangeOf('up/none', 0, 100), undefined);
  });

  await t.test('shows nothing of an upload whose source fails, and passes that error on', async () => {
    const error = new Error('The disk has failed');
    await assert.rejects(store.upload('half/a', piecesOf(large.subarray(0, 10 << 20), error), signal), error);
    assert.deepEqual([await store.describe('half/a', signal), await keysOf('half/')], [undefined, []]);
    await store.delete('half/a', signal);
  });

  await t.test('lists by a prefix that ends anywhere, and deletes also what does not exist', async () => {
    for (const key of ['l/a/1', 'l/a/b/2', 'l/ab', 'l/b']) await store.put(key, parts(key), { signal });
    assert.deepEqual(await keysOf('l/a'), ['l/a/1:5', 'l/a/b/2:7', 'l/ab:4']);
    for (const key of ['l/a/b/2', 'l/a/b/2', 'l/c/d']) await store.delete(key, signal);
    assert.deepEqual(await keysOf('l/'), ['l/a/1:5', 'l/ab:4', 'l/b:3']);
    for await (const { modifiedMs } of store.list('l/', signal))
      assert.ok(Math.abs(Date.now() - modifiedMs) < 86_400_000);
  });

  await t.test('passes the check, and keeps nothing of it', async () => {
    await checkStore(store, 'check/probe', signal);
    assert.deepEqual(await keysOf('check/'), []);
  });
}
