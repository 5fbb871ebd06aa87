import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JsonSplitter } from './json-splitter.ts';

test('finds objects wherever the stream is divided', () => {
  const objects = ['{"a":{"b":"}{\\""}}', '{}', '{"ä":"\\\\"}'];
  const bytes = Buffer.from(` ${objects.join('\n')}\r\n`);
  for (let size = 1; size <= bytes.length; size++) {
    const splitter = new JsonSplitter(100);
    const found: string[] = [];
    for (let at = 0; at < bytes.length; at += size) found.push(...splitter.split(bytes.subarray(at, at + size)));
    assert.deepEqual(found, objects, `pieces of ${size} bytes`);
    assert.ok(splitter.isComplete);
  }
});

test('refuses other values, and objects that are too large', () => {
  assert.throws(() => [...new JsonSplitter(100).split(Buffer.from('{} 1'))], { errorCode: 400 });
  const splitter = new JsonSplitter(10);
  assert.deepEqual([...splitter.split(Buffer.from('{"a":"12'))], []);
  assert.throws(() => [...splitter.split(Buffer.from('345"}'))], { errorCode: 413 });
});
