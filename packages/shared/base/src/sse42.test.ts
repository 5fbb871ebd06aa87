import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lacksSse42 } from './sse42.ts';

test('has the same result without WebAssembly', (t) => {
  const expected = lacksSse42();
  const original: unknown = Reflect.get(globalThis, 'WebAssembly');
  t.after(() => Reflect.set(globalThis, 'WebAssembly', original));
  Reflect.deleteProperty(globalThis, 'WebAssembly');
  assert.equal(lacksSse42(), expected);
});
