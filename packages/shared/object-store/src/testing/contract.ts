/** The tests that every object store must pass. */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { randomBytes } from 'node:crypto';
import type { TestContext } from 'node:test';
import type { ObjectStore } from '../object-store.ts';

const { signal } = new AbortController();
const parts = (...texts: string[]): Uint8Array[] => texts.map((text) => Buffer.from(text));

/** Runs the tests as subtests of `t`, on an empty store. */
export async function objectStoreContract(t: TestContext, store: ObjectStore): Promise<void> {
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

  await t.test('refuses a put that would replace another version', async () => {
    const first = await store.put('guarded', parts('1'), { signal, replaces: null });
    await assert.rejects(store.put('guarded', parts('2'), { signal, replaces: null }), { code: 'CONFLICT' });
    await store.put('guarded', parts('3'), { signal, replaces: first.version });
    await assert.rejects(store.put('guarded', parts('4'), { signal, replaces: first.version }), { code: 'CONFLICT' });
    await assert.rejects(store.put('gone', parts('5'), { signal, replaces: first.version }), { code: 'CONFLICT' });
    assert.equal(await textOf('guarded'), '3');
  });
}
