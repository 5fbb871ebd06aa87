import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Comparison, computeFingerprint } from './comparison.ts';

const record = { offset: 0, timestamp: 1, sequence: -1, key: null, value: null, headers: [], sizeInBytes: 0 };

/** Each letter is a record. */
function compare(source: string, target: string, hasSourceDeleted = false): string {
  const [originals, copies] = [source, target].map((letters) =>
    [...letters].map((letter, offset) => computeFingerprint({ ...record, offset, value: Buffer.from(letter) }, true)),
  );
  const comparison = new Comparison(hasSourceDeleted);
  while (originals!.length + copies!.length > 0)
    if (comparison.step(originals![0], copies!.shift())) originals!.shift();
  const report = comparison.report();
  assert.equal(report.source.checksum === report.target.checksum, report.verdict === 'equal');
  return `${report.verdict} ${report.source.count} ${report.target.count} ${report.firstMissingOffset}`;
}

test('tells equal copies from those with duplicates, those that are behind, and those that lack a record', () => {
  assert.equal(compare('abc', 'abc'), 'equal 3 3 null');
  assert.equal(compare('abc', 'ababcc'), 'extra 3 6 null');
  assert.equal(compare('abc', 'a'), 'behind 3 1 1');
  assert.equal(compare('abc', 'ac'), 'different 3 2 1');
  assert.equal(compare('abc', 'bac'), 'different 3 3 1');
  assert.equal(compare('cd', 'abcd', true), 'equal 2 2 null');
});

test('notices a change in any field', () => {
  const bytes = Buffer.from('x');
  const changes = [
    {},
    { key: bytes },
    { value: bytes },
    { value: Buffer.alloc(0) },
    { headers: [{ key: 'x', value: null }] },
  ];
  assert.equal(
    new Set(changes.map((change) => computeFingerprint({ ...record, ...change }, true).hash)).size,
    changes.length,
  );
  assert.equal(
    new Comparison(false).step(computeFingerprint(record, true), computeFingerprint({ ...record, timestamp: 2 }, true)),
    false,
  );
});
