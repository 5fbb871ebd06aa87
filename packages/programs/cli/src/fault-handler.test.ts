import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reportFault } from './fault-handler.ts';

const SENTENCE = 'Unexpected error, exiting: TypeError: no\n';

test('prints the stack of an uncaught error unless the output is a terminal', () => {
  const error = new TypeError('no');
  error.stack = 'TypeError: no\n    at read (file:///dist/skarab.mjs:3:71)';
  let written = '';
  const write = (text: string): unknown => (written += text);
  reportFault(error, { write, isTTY: true });
  assert.equal(written, SENTENCE);
  written = '';
  reportFault(error, { write });
  assert.equal(written, `${SENTENCE}  in read (skarab.mjs:3:71)\n`);
});
