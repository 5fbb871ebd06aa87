import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONFIRMATION_BYTES, ReadCredit } from './read-credit.ts';

const KIB = 1024;

/** Returns how many KiB the connection reads without a confirmation. */
function readAll(credit: ReadCredit): number {
  let kib = 0;
  for (; credit.mayRead; kib += 16) credit.onRead(16 * KIB);
  return kib;
}

test('the first connections borrow, and later ones still have their own credit', () => {
  const shared = { borrowedBytes: 0 };
  const credits = Array.from({ length: 6 }, () => new ReadCredit(shared));
  assert.deepEqual(credits.map(readAll), [1024, 1024, 1024, 256, 64, 64]);
  credits[0]!.onClosed();
  assert.equal(readAll(credits[5]!), 960);
  for (const credit of credits) credit.onClosed();
  assert.equal(shared.borrowedBytes, 0);
});

test('a connection may read once all that can be confirmed has been, whatever others have borrowed', () => {
  const credit = new ReadCredit({ borrowedBytes: 1 << 30 });
  const readBytes = readAll(credit) * KIB;
  credit.onConfirmed(readBytes - (CONFIRMATION_BYTES - 1));
  assert.equal(credit.mayRead, true);
});
