/**
 * Damages files of a dead node that can be rebuilt from its records: indexes, producer snapshots, checkpoints, and bytes after the last record.
 */
import type { Random } from '@skarab/base';
import type { Storage } from '@skarab/storage';
import type { SimNode } from '../cluster/sim-node.ts';

const DERIVED = /\.(index|timeindex|txnindex|snapshot)$/;
const CHECKPOINTS = ['recovery-point-offset-checkpoint', 'log-start-offset-checkpoint', 'cleaner-offset-checkpoint'];
const MAX_GARBAGE = 200;

type Damage = (storage: Storage, path: string, random: Random) => void;

const damages: readonly Damage[] = [
  (storage, path) => storage.delete(path),
  (storage, path, random) => storage.file(path).truncate(random.int(1 + (storage.status(path)?.size ?? 0))),
  (storage, path, random) => {
    const size = storage.status(path)?.size ?? 0;
    if (size > 0) storage.file(path).write([random.bytes(Math.min(size, MAX_GARBAGE))], random.int(size));
  },
];

/** Damages random files in a log directory. */
export function damage({ storage }: SimNode, directory: string, random: Random): void {
  for (const { name, isDirectory } of storage.list(directory)) {
    const path = `${directory}/${name}`;
    if (isDirectory && !name.startsWith('__')) damageLog(storage, path, random);
    else if (CHECKPOINTS.includes(name) && random.int(2) === 0) storage.delete(path);
  }
}

function damageLog(storage: Storage, directory: string, random: Random): void {
  const names = storage.list(directory).map(({ name }) => name);
  for (const name of names) {
    if (DERIVED.test(name) && random.int(3) === 0)
      damages[random.int(damages.length)]!(storage, `${directory}/${name}`, random);
  }
  const last = names.filter((name) => name.endsWith('.log')).at(-1);
  if (last === undefined || random.int(2) === 0) return;
  const path = `${directory}/${last}`;
  storage.file(path).write([random.bytes(1 + random.int(MAX_GARBAGE))], storage.status(path)!.size);
}
