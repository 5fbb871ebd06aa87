import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { StorageError, seededRandom, systemClock } from '@skarab/base';
import { needsLinux } from '../../../../../tests/harness/platforms.ts';
import { MemoryStorage } from '../memory/memory-storage.ts';
import { deferring, type Storage } from '../ports.ts';
import { ManualWriter } from '../testing/manual-writer.ts';
import { storageContract } from '../testing/storage-contract.ts';
import { MAX_LIST_BYTES } from './change.ts';
import { separateDisks, singleDisk } from './disks.ts';
import { WriteBehindStorage } from './write-behind-storage.ts';

const root = mkdtempSync(join(tmpdir(), 'write-behind-'));
const threaded = separateDisks([root]);
const single = singleDisk([root]);
after(async () => {
  await threaded.stop();
  rmSync(root, { recursive: true });
});
storageContract('write-behind', () => ({ storage: threaded, directory: mkdtempSync(join(root, 'a-')) }));
storageContract('write-through', () => ({ storage: single, directory: mkdtempSync(join(root, 'b-')) }));

function manual(writesThrough = false) {
  const disk = new MemoryStorage();
  const writers = { '/a': new ManualWriter(disk), '/b': new ManualWriter(disk) };
  const directories = Object.keys(writers);
  for (const directory of directories) disk.makeDirectory(directory);
  const newWriter = (directory: string) => writers[directory as keyof typeof writers];
  return {
    disk,
    writers,
    storage: new WriteBehindStorage({ disk, directories, newWriter, writesThrough, clock: systemClock }),
  };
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
  // A running replacement shows its temporary file.
  const listed = storage.list(directory).filter(({ name }) => !name.endsWith('.tmp'));
  const entries = listed.map(({ name, isDirectory }) => {
    const path = `${directory}/${name}`;
    return [name, isDirectory ? treeOf(storage, path) : contentOf(path)];
  });
  return Object.fromEntries(entries);
}

/**
 * Makes the same random changes below `root` in `storage` and in a plain storage, and compares them after each. `pass`
 * lets the writer advance. Returns the final tree.
 */
async function changeAtRandom(
  storage: WriteBehindStorage,
  root: string,
  seed: number,
  pass: (count: number) => Promise<void>,
) {
  const random = seededRandom(seed);
  const below = (bound: number): number => Math.floor(random.next() * bound);
  const plain = new MemoryStorage();
  plain.makeDirectory(root);

  for (let step = 0; step < 80; step++) {
    const [directory, other] = [`${root}/d${below(3)}`, `${root}/d${below(3)}`];
    const [path, target] = [`${directory}/f${below(3)}`, `${other}/f${below(3)}`];
    const [bytes, position] = [random.bytes(below(8)), below(10)];

    const changesOfFile: ((of: Storage) => unknown)[] = [
      (of) => of.file(path).write([bytes], bytes.length === 0 ? 0 : position),
      (of) => of.file(path).truncate(position),
      (of) => of.replaceFile(path, bytes),
      (of) => of.file(path).delete(),
    ];
    const changes: ((of: Storage) => unknown)[] = [
      ...changesOfFile,
      ...changesOfFile.map(
        (change) => (of: Storage) => of.status(directory) && deferring(of, directory, () => change(of)),
      ),
      (of) => of.makeDirectory(directory),
      (of) => of.delete(path),
      (of) => path !== target && of.rename(path, target),
      (of) => of.status(other) === null && of.rename(directory, other),
    ];
    const change = changes[below(changes.length)]!;
    const outcomeOn = (of: Storage) => Promise.try(change, of).catch((error: StorageError) => error.errno);
    assert.equal(await outcomeOn(storage), await outcomeOn(plain), `seed ${seed}, step ${step}`);
    await pass(below(6));
    assert.deepEqual(treeOf(storage, root), treeOf(plain, root), `seed ${seed}, step ${step}`);
  }

  return treeOf(plain, root);
}

for (const writesThrough of [false, true]) {
  test(`after random changes, it shows what a plain storage shows, however many of them are applied (writesThrough=${writesThrough})`, async () => {
    for (let seed = 1; seed <= 100; seed++) {
      const { storage, writers, disk } = manual(writesThrough);
      writers['/a'].isHanging = true;
      const expected = await changeAtRandom(storage, '/a', seed, async (count) => {
        for (let step = 0; step < count >> 1; step++) {
          writers['/a'].step();
          if ((count + step) % 2 === 0) await nextTurn();
        }
      });
      writers['/a'].resume();
      await storage.whenWritten('/a');
      assert.deepEqual(treeOf(disk, '/a'), expected, `seed ${seed}`);
    }
  });
}

test('the thread pool applies random deferred changes like a plain storage', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const directory = mkdtempSync(join(root, 'c-'));
    const storage = singleDisk([directory]);
    const expected = await changeAtRandom(storage, directory, seed, async (count) => {
      if (count === 0) await storage.whenWritten(directory);
    });
    await storage.stop();
    storage.close();
    assert.deepEqual(treeOf(single, directory), expected, `seed ${seed}`);
  }
});

test('a file that is retained before it exists stays readable if its directory is renamed while others are pending', async () => {
  const { storage, writers } = manual(true);
  for (const directory of ['/a/x', '/a/y']) storage.makeDirectory(directory);
  writers['/a'].isHanging = true;
  const file = storage.file('/a/x/f');
  storage.defer('/a/x', () => file.write([Buffer.from('kept')], 0));
  await nextTurn();
  storage.defer('/a/y', () => storage.replaceFile('/a/y/f', Buffer.of(1)));
  file.retain();
  while (storage.whenWritten('/a/x') !== undefined) await Promise.resolve(writers['/a'].step());
  storage.rename('/a/x', '/a/z');
  writers['/a'].resume();
  await storage.whenWritten('/a');
  assert.equal(file.read(Buffer.alloc(9), 0), 4);
});

function linkOf(fd: string): string | undefined {
  try {
    return readlinkSync(`/proc/self/fd/${fd}`);
  } catch {
    return undefined;
  }
}

test('a descriptor that is opened ahead is dropped if the file has been replaced meanwhile', needsLinux, async () => {
  const directory = mkdtempSync(join(root, 'd-'));
  const file = single.file(`${directory}/f`);
  single.replaceFile(file.path, Buffer.from('old'));
  const opened = file.openAhead!();
  // Wait until the pool has opened the file, without letting its callback run.
  while (!readdirSync('/proc/self/fd').some((fd) => linkOf(fd) === file.path));
  file.delete();
  single.replaceFile(file.path, Buffer.from('newer'));
  await opened;
  assert.equal(file.size(), 5);
});
