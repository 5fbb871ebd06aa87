import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { StorageError, seededRandom, systemClock } from '@skarab/base';
import { MemoryStorage } from '../memory/memory-storage.ts';
import type { Storage } from '../ports.ts';
import { ManualWriter } from '../testing/manual-writer.ts';
import { storageContract } from '../testing/storage-contract.ts';
import { MAX_LIST_BYTES } from './change.ts';
import { separateDisks } from './separate-disks.ts';
import { WriteBehindStorage } from './write-behind-storage.ts';

const root = mkdtempSync(join(tmpdir(), 'write-behind-'));
const threaded = separateDisks([root]);
after(async () => {
  await threaded.stop();
  rmSync(root, { recursive: true });
});
storageContract('write-behind', () => ({ storage: threaded, directory: mkdtempSync(join(root, 'a-')) }));

function manual() {
  const disk = new MemoryStorage();
  const writers = { '/a': new ManualWriter(disk), '/b': new ManualWriter(disk) };
  const directories = Object.keys(writers);
  for (const directory of directories) disk.makeDirectory(directory);
  const newWriter = (directory: string) => writers[directory as keyof typeof writers];
  return { disk, writers, storage: new WriteBehindStorage({ disk, directories, newWriter, clock: systemClock }) };
}

test('the thread writes more bytes than one list of changes holds', async () => {
  const bytes = Buffer.alloc(2 * MAX_LIST_BYTES + 7, 'abcdefg');
  threaded.file(`${root}/large`).write([bytes], 0);
  await threaded.whenWritten(root);
  assert.ok(readFileSync(`${root}/large`).equals(bytes));
});

test('a directory whose writer hangs does not delay another one', async () => {
  const { storage, writers, disk } = manual();
  writers['/a'].isHanging = true;
  storage.file('/a/x').write([Buffer.from('late')], 0);
  await storage.replaceFileDurably('/b/x', Buffer.from('done'));
  assert.deepEqual([disk.status('/a/x'), disk.status('/b/x')?.size], [null, 4]);
  assert.ok(storage.backlog('/a').bytes >= 4);
  writers['/a'].resume();
  await storage.whenWritten('/a');
  assert.deepEqual([disk.status('/a/x')?.size, storage.backlog('/a')], [4, { bytes: 0, waitedMs: 0 }]);
});

test('after a change has failed, no later one is applied and every call fails', async () => {
  const { storage, disk } = manual();
  storage.file('/a/x').write([], 0);
  storage.file('/a/y').write([], 0);
  disk.makeDirectory('/a/x');
  await assert.rejects(storage.whenWritten('/a')!, StorageError);
  assert.equal(disk.status('/a/y'), null);
  assert.throws(() => storage.file('/a/z').write([], 0), StorageError);
  await assert.rejects(storage.syncDirectory('/a'), StorageError);
});

/** Returns everything below a directory: the content of files as text, and directories as objects. */
function treeOf(storage: Storage, directory: string): object {
  const contentOf = (path: string): string => {
    const whole = Buffer.from(storage.readFile(path)!);
    const part = Buffer.alloc(9, '?');
    const count = storage.file(path).read(part, 3);
    return `${storage.status(path)?.size} ${whole.toString('hex')} ${part.toString('hex', 0, count)}`;
  };
  const entries = storage.list(directory).map(({ name, isDirectory }) => {
    const path = `${directory}/${name}`;
    return [name, isDirectory ? treeOf(storage, path) : contentOf(path)];
  });
  return Object.fromEntries(entries);
}

test('after random changes, it shows what a plain storage shows, however many of them are applied', async () => {
  for (let seed = 1; seed <= 100; seed++) {
    const random = seededRandom(seed);
    const below = (bound: number): number => Math.floor(random.next() * bound);
    const { storage, writers, disk } = manual();
    const plain = new MemoryStorage();
    plain.makeDirectory('/a');
    writers['/a'].isHanging = true;

    for (let step = 0; step < 80; step++) {
      const [directory, other] = [`/a/d${below(3)}`, `/a/d${below(3)}`];
      const [path, target] = [`${directory}/f${below(3)}`, `${other}/f${below(3)}`];
      const [bytes, position] = [random.bytes(below(8)), below(10)];

      const changes: ((of: Storage) => unknown)[] = [
        (of) => of.makeDirectory(directory),
        (of) => of.file(path).write([bytes], bytes.length === 0 ? 0 : position),
        (of) => of.file(path).truncate(position),
        (of) => of.replaceFile(path, bytes),
        (of) => of.delete(path),
        (of) => path !== target && of.rename(path, target),
        (of) => of.status(other) === null && of.rename(directory, other),
      ];
      const change = changes[below(changes.length)]!;
      const outcomeOn = (of: Storage) => Promise.try(change, of).catch((error: StorageError) => error.errno);
      assert.equal(await outcomeOn(storage), await outcomeOn(plain), `seed ${seed}, step ${step}`);

      for (let count = below(3); count > 0; count--) {
        writers['/a'].step();
        if (below(2) === 0) await nextTurn();
      }
      assert.deepEqual(treeOf(storage, '/a'), treeOf(plain, '/a'), `seed ${seed}, step ${step}`);
    }

    writers['/a'].resume();
    await storage.whenWritten('/a');
    assert.deepEqual(treeOf(disk, '/a'), treeOf(plain, '/a'), `seed ${seed}`);
  }
});
