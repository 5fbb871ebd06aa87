import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { CachedStore, type Changes, type Table } from './cached-store.ts';
import { StateCache } from './state-cache.ts';

type Model = Map<string, string>;

function rangeOf(
  model: Model,
  from: string,
  to: string | undefined,
  reverse: boolean,
  limit: number,
): [string, string][] {
  const keys = [...model.keys()].filter((key) => key >= from && (to === undefined || key < to)).sort();
  return (reverse ? keys.reverse() : keys).slice(0, limit).map((key) => [key, model.get(key)!]);
}

function apply(changes: Changes, model: Model): void {
  for (const [key, value] of changes)
    if (value === null) model.delete(key);
    else model.set(key, value);
}

function diskOf(model: Model): Table & { reads: number } {
  return {
    reads: 0,
    get(key) {
      this.reads++;
      return model.get(key);
    },
    range(from, to, reverse, limit) {
      this.reads++;
      return rangeOf(model, from, to, reverse, limit);
    },
  };
}

const textOf = (bytes: Uint8Array | undefined): string | undefined => bytes && Buffer.from(bytes).toString('latin1');

for (const limitBytes of [0, 8000, 1_000_000])
  test(`equals a map after random changes, commits, aborts and slow writes, with a cache of ${limitBytes} bytes`, () => {
    const random = seededRandom(limitBytes + 1);
    const someKey = (): string =>
      Array.from({ length: random.int(5) }, () => '\0a\x7f\x80\xff'[random.int(5)]).join('');
    const disk: Model = new Map();
    const cache = new StateCache(limitBytes);
    let [committed, current]: [Model, Model] = [new Map(), new Map()];
    let store = new CachedStore(diskOf(disk), cache);
    let writing: Changes | undefined;

    for (let step = 0; step < 12_000; step++) {
      const [action, key] = [random.int(100), someKey()];

      if (action < 55) {
        const value = random.int(4) === 0 ? null : someKey();
        store.put(key, value === null ? null : Buffer.from(value, 'latin1'));
        apply(new Map([[key, value]]), current);
      } else if (action < 75) {
        assert.equal(textOf(store.get(key)), current.get(key));
        assert.equal(textOf(store.getCommitted(key)), committed.get(key));
      } else if (action < 88) {
        const range = [
          key,
          random.int(3) === 0 ? undefined : someKey(),
          random.int(2) === 0,
          1 + random.int(40),
        ] as const;
        const [entries, model] =
          action < 84 ? [store.range(...range), current] : [store.rangeCommitted(...range), committed];
        assert.deepEqual(
          entries.map(([found, value]) => [found, textOf(value)]),
          rangeOf(model, ...range),
        );
      } else if (action < 94) {
        store.commit();
        committed = new Map(current);
      } else if (action < 95) {
        store.abort();
        current = new Map(committed);
      } else if (writing === undefined) {
        writing = [...store.takeUnwritten()];
        if (random.int(2) === 0) apply(writing, disk);
      } else {
        apply(writing, disk);
        store.onWritten();
        writing = undefined;
        if (random.int(30) > 0) continue;
        // A crash: only what was written is left.
        store.close();
        assert.deepEqual([cache.committedBytes, cache.uncommittedBytes, cache.unwrittenBytes], [0, 0, 0]);
        store = new CachedStore(diskOf(disk), cache);
        [committed, current] = [new Map(disk), new Map(disk)];
      }
    }
  });

test('gives the disk only committed changes', () => {
  const store = new CachedStore(diskOf(new Map()), new StateCache(0));
  store.put('a', Buffer.from('1'));
  store.commit();
  store.put('a', Buffer.from('2'));
  store.put('b', Buffer.from('2'));
  assert.deepEqual([...store.takeUnwritten()], [['a', '1']]);
});

test('stays within the limit while it scans a larger store, and reads no range twice that fits', () => {
  const disk = diskOf(new Map(Array.from({ length: 2000 }, (_, index) => [String(index).padStart(4, '0'), 'x'])));
  const cache = new StateCache(50_000);
  const store = new CachedStore(disk, cache);
  for (let from = 0; from < 2000; from += 100) {
    assert.equal(store.range(String(from).padStart(4, '0'), undefined, false, 100).length, 100);
    assert.ok(cache.committedBytes <= 50_000);
  }
  store.range('1950', undefined, false, 100);
  const { reads } = disk;
  assert.equal(store.range('1950', undefined, false, 100).length, 50);
  assert.equal(store.get('2000'), undefined);
  assert.equal(disk.reads, reads);
});
