import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import { Progress } from './progress.ts';

/** Reports 30 items that take half a second each, and returns what was written. */
function outputOf(terminal: object): string[] {
  const written: string[] = [];
  const clock = new ManualClock(0);
  const progress = new Progress({ ...terminal, write: (text) => written.push(String(text)) }, clock);
  for (let done = 0; done < 30; done++) {
    progress.update('Copying', done, 30);
    clock.advance(500);
  }
  progress.print('Copied');
  return written;
}

test('a log gets a line after one second, and then every ten seconds', () => {
  assert.deepEqual(outputOf({}), [
    '[  0:01] Copying: 2 of 30, about 0:14 left\n',
    '[  0:11] Copying: 22 of 30, about 0:04 left\n',
    '[  0:15] Copied\n',
  ]);
});

test('a terminal gets one line that fits its width, and that is removed before other lines', () => {
  const written = outputOf({ isTTY: true, columns: 41 });
  assert.equal(written[13], '\r\x1b[K[##########----------] Copying: 15 of 30');
  assert.deepEqual(written.slice(-2), ['\r\x1b[K', '[  0:15] Copied\n']);
});
