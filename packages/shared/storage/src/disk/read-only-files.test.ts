import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { DiskStorage } from './disk-storage.ts';

const NOBODY = 65534;

test('reads a read-only file, as JVM Kafka leaves its snapshots, and refuses to write it', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'read-only-'));
  const path = join(directory, '0.checkpoint');
  chmodSync(directory, 0o755);
  writeFileSync(path, 'abc');
  chmodSync(path, 0o444);
  // Permissions do not apply to root.
  const isRoot = process.geteuid?.() === 0;
  if (isRoot) process.seteuid!(NOBODY);
  const file = new DiskStorage().file(path);
  t.after(() => {
    if (isRoot) process.seteuid!(0);
    file.close();
    rmSync(directory, { recursive: true });
  });

  const bytes = Buffer.alloc(3);
  file.read(bytes, 0);
  assert.equal(String(bytes), 'abc');
  assert.throws(() => file.write([bytes], 3), /EACCES|EPERM/);
});
