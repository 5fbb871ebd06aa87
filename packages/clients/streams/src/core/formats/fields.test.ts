import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CorruptDataError } from '@skarab/base';
import { text } from '@skarab/client';
import { readBuffered } from './buffered-record.ts';
import { changeSerde } from './change.ts';
import { isForeignMetadata } from './commit-metadata.ts';
import { FieldWriter } from './fields.ts';
import { readUnmatched } from './unmatched.ts';

const LARGEST = 2 ** 31 - 1;

test('rejects a size or count that exceeds the remaining bytes (CVE-2026-111551)', () => {
  const buffered = () => new FieldWriter().integer(0, 8).integer(0, 8).sized('topic').integer(0, 4);
  const list = () => new FieldWriter().integer(1, 1);
  const commit = () => new FieldWriter().integer(2, 1).integer(0, 8);
  const context = { topic: 't', isKey: false } as never;

  assert.throws(() => readBuffered(buffered().integer(LARGEST, 4).finish()), CorruptDataError);
  assert.throws(() => readUnmatched(list().integer(LARGEST, 4).finish()), CorruptDataError);
  assert.throws(
    () => changeSerde(text).deserialize(Buffer.from('feffffff0f02', 'hex'), context, context),
    CorruptDataError,
  );
  assert.ok(isForeignMetadata(commit().integer(LARGEST, 4).finish().toString('base64')));

  for (const size of [LARGEST, -3]) {
    assert.throws(() => readBuffered(buffered().integer(0, 4).integer(size, 4).finish()), CorruptDataError);
    assert.throws(() => readUnmatched(list().integer(1, 4).integer(size, 4).finish()), CorruptDataError);
    assert.ok(isForeignMetadata(commit().integer(1, 4).integer(size, 4).finish().toString('base64')));
  }
});
