import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { StorageError } from '@skarab/base';
import { needsLinux, needsPosix } from '../../../../../tests/harness/platforms.ts';
import { FileSlice } from '../file-slice.ts';
import { DiskStorage } from './disk-storage.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'skarab-disk-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

test('open descriptors stay within the limit', () => {
  const storage = new DiskStorage({ maxOpenFiles: 10 });
  const files = Array.from({ length: 100 }, (_, i) => storage.file(join(directory, `f${i}`)));
  for (let round = 0; round < 3; round++) {
    files.forEach((file, i) => {
      file.write([Buffer.from(`${i}.`)], round * 4);
    });
    assert.equal(storage.openFileCount, 10);
  }

  const target = Buffer.alloc(12);
  files.forEach((file, i) => {
    assert.equal(file.read(target, 8), `${i}.`.length);
  });
  assert.equal(storage.openFileCount, 10);

  for (const file of files.slice(0, 20)) file.retain();
  assert.equal(storage.openFileCount, 20);
  storage.close();
  assert.equal(storage.openFileCount, 20);

  for (const file of files) {
    if (files.indexOf(file) < 20) file.release();
    file.delete();
  }
  assert.deepEqual([storage.openFileCount, readdirSync(directory)], [0, []]);
});

test('creates a directory with its parents, and returns false for an existing one', () => {
  const storage = new DiskStorage();
  assert.equal(storage.makeDirectory(join(directory, 'a/b/c')), true);
  assert.equal(storage.makeDirectory(join(directory, 'a/b/c')), false);
});

test('does not hang when a file system returns ENOENT below an existing directory', needsLinux, () => {
  const script = `import { DiskStorage } from ${JSON.stringify(fileURLToPath(new URL('./disk-storage.ts', import.meta.url)))};
    try { new DiskStorage().makeDirectory('/proc/kafka-logs/a'); } catch (error) { console.log(error.message); }`;
  const { stdout, signal } = spawnSync(process.execPath, ['--input-type=module', '-e', script], {
    encoding: 'utf8',
    killSignal: 'SIGKILL',
  });
  assert.deepEqual([signal, stdout.includes('ENOENT')], [null, true]);
});

describe('frees descriptors when the process has none left', () => {
  for (const [action, openCount] of [
    ["storage.file(root + '/more').write([Buffer.from('x')], 0)", 11],
    ["storage.replaceFile(root + '/small', Buffer.from('x'))", 10],
    ["await storage.replaceFileDurably(root + '/small', Buffer.from('x'))", 10],
    ["storage.readFile(root + '/f0')", 10],
    ['storage.list(root)', 10],
    ['await storage.syncDirectory(root)', 10],
    ["storage.makeDirectory(root + '/d'); await storage.remove(root + '/d')", 10],
  ] as const) {
    test(action, needsPosix, () => {
      const script = `import { DiskStorage } from ${JSON.stringify(fileURLToPath(new URL('./disk-storage.ts', import.meta.url)))};
        import { openSync } from 'node:fs';
        const root = ${JSON.stringify(directory)};
        const storage = new DiskStorage();
        const files = Array.from({ length: 20 }, (_, i) => storage.file(root + '/f' + i));
        for (const file of files) file.write([Buffer.from('x')], 0);
        storage.makeDirectory(root + '/d/e');
        try { for (;;) openSync('/dev/null'); } catch {}
        ${action};
        console.log(storage.openFileCount);`;
      const args = ['-c', 'ulimit -n 200; exec "$0" --input-type=module-typescript -e "$1"', process.execPath, script];
      const { stdout, stderr } = spawnSync('bash', args);
      assert.equal(stdout.toString().trim(), String(openCount), stderr.toString());
    });
  }
});

test('reading a slice fails after its file was truncated', async () => {
  const storage = new DiskStorage();
  const file = storage.file(join(directory, 'f'));
  file.write([Buffer.alloc(100)], 0);
  for (const isRecent of [true, false]) {
    const slice = new FileSlice(file, 10, 50, isRecent);
    file.truncate(40);
    await assert.rejects(async () => slice.readInto(0, Buffer.alloc(50)), StorageError);
    slice.release();
    file.truncate(100);
  }
});

test('another process cannot lock a directory until its owner releases it or dies', () => {
  const storage = new DiskStorage();
  const release = storage.lock(directory, '.lock');
  assert.ok(release !== null);
  const module = fileURLToPath(new URL('./directory-lock.ts', import.meta.url));
  const script = `import { lockDirectory } from ${JSON.stringify(module)};
    console.log(lockDirectory(${JSON.stringify(directory)}, '.lock') === null);`;
  const lockElsewhere = (): string =>
    spawnSync(process.execPath, ['--input-type=module-typescript', '-e', script]).stdout.toString().trim();
  assert.equal(lockElsewhere(), 'true');
  release();
  assert.equal(lockElsewhere(), 'false');
  // That process ended without releasing it.
  const again = storage.lock(directory, '.lock');
  assert.ok(again !== null);
  again();
});
