import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { needsLinux } from '../../../../tests/harness/platforms.ts';
import { whenRead } from './cold-read.ts';
import { DiskStorage } from './disk/disk-storage.ts';

test('reads the same bytes from a file on disk, whatever the page cache has of them', needsLinux, async (t) => {
  const directory = mkdtempSync(`${tmpdir()}/cold-read-`);
  const file = new DiskStorage().file(`${directory}/file`);
  t.after(() => {
    file.close();
    rmSync(directory, { recursive: true });
  });
  const content = Uint8Array.from({ length: 1_000_000 }, (_, index) => index % 251);
  file.write([content], 0);
  await file.sync();
  execFileSync('dd', [`if=${file.path}`, 'iflag=nocache', 'count=0', 'status=none']);

  // The ranges are cold, partly cached, cached, and partly beyond the end.
  for (const [position, length] of [
    [5000, 9],
    [5000, 700_000],
    [6001, 5000],
    [999_990, 100],
  ] as const) {
    const target = new Uint8Array(length + 3).subarray(3);
    const count = await whenRead(() => file.read(target, position));
    assert.deepEqual(target.subarray(0, count), content.subarray(position, position + length));
  }
});
