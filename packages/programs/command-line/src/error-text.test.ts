import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { assert as holds, StateError } from '@skarab/base';
import { errorPlace, errorText } from './error-text.ts';

function thrownBy(action: () => void): unknown {
  try {
    action();
  } catch (error) {
    return error;
  }
  return undefined;
}

test('describes an expected error by its message, without a location', async () => {
  const missing = await readFile('/none').catch((error: unknown) => error);
  assert.equal(errorText(missing), "ENOENT: no such file or directory, open '/none'");
  assert.equal(errorText(new StateError('the disk is gone')), 'the disk is gone');
  assert.equal(errorText('why'), 'why');
  for (const error of [missing, new StateError('x'), 'why']) assert.equal(errorPlace(error), undefined);
});

test('describes a bug by its name, its message and a one-line stack', () => {
  const mistake = thrownBy(() => (undefined as unknown as { x: () => void }).x());
  assert.match(errorText(mistake), /^TypeError: Cannot read/);
  assert.match(
    errorPlace(mistake)!,
    /^in error-text\.test\.ts:\d+:\d+ < thrownBy \(error-text\.test\.ts:\d+:\d+\) < [^\n]+$/,
  );
  const broken = thrownBy(() => holds(false, 'an order'));
  assert.match(errorText(broken), /^AssertionError: .*an order/);
  assert.notEqual(errorPlace(broken), undefined);
});

test('splits the text of a stack into messages and frames', () => {
  const stack = 'TypeError: no\n    at read (file:///dist/a.mjs:1:2)\ncaused by Error: x\n    at /dist/b.mjs:3:4';
  assert.equal(errorText(stack), 'TypeError: no\ncaused by Error: x');
  assert.equal(errorPlace(stack), 'in read (a.mjs:1:2) < b.mjs:3:4');
});
