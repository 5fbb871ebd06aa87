import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { adjustBallast, ballastBytes, withBallast } from './ballast.ts';

const BALLAST_BYTES = 1 << 20;

/** Returns a directory on a disk whose only free space is what its ballast has released. */
async function openFullDisk(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'skarab-ballast-'));
  t.after(() => rmSync(directory, { recursive: true }));
  for (let i = 0; i < 10; i++) await adjustBallast(directory, BALLAST_BYTES);

  const write = (bytes: number, code = 'ENOSPC'): void => {
    const before = ballastBytes(directory);
    withBallast(`${directory}/orders-0/0.log`, () => {
      if (before - ballastBytes(directory) < bytes) throw Object.assign(new Error(code), { code });
    });
  };
  return { write, released: () => BALLAST_BYTES - ballastBytes(directory) };
}

test('releases about as much as a write needs, and nothing for other errors', async (t) => {
  const { write, released } = await openFullDisk(t);
  assert.throws(() => write(1, 'EIO'), /EIO/);
  assert.equal(released(), 0);
  write(50_000);
  assert.ok(released() < 100_000);
});

test('a write that cannot succeed leaves ballast for the next start', async (t) => {
  const { write, released } = await openFullDisk(t);
  assert.throws(() => write(10 * BALLAST_BYTES), /ENOSPC/);
  assert.ok(released() < BALLAST_BYTES / 2);
});
