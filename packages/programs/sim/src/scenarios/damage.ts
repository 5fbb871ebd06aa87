/**
 * Damages the files of a dead node, but only in ways that the node can repair from its records. The damage affects
 * indexes, producer snapshots, checkpoints, and the bytes after the last record.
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

/** JVM Kafka preallocates indexes, and can leave them padded with zeros (KAFKA-20979). */
const pad: Damage = (storage, path) => storage.file(path).truncate((storage.status(path)?.size ?? 0) + 24 * 100);

const indexDamages: readonly Damage[] = [...damages, pad, pad];

/** Damages random files in a log directory. */
export function damage({ storage }: SimNode, directory: string, random: Random): void {
  for (const { name, isDirectory } of storage.list(directory)) {
    const path = `${directory}/${name}`;
    if (isDirectory && !name.startsWith('__')) damageLog(storage, path, random);
    else if (CHECKPOINTS.includes(name) && random.int(2) === 0) storage.delete(path);
  }
}

/**
 * Damages the files on which retention bases its decisions: the time indexes and the checkpoint of log start offsets.
 */
export function mislead({ storage }: SimNode, directory: string, random: Random): void {
  for (const log of storage.list(directory)) {
    if (!log.isDirectory || log.name.startsWith('__')) continue;
    for (const { name } of storage.list(`${directory}/${log.name}`)) {
      if (/\.(time)?index$/.test(name) && random.int(3) === 0)
        indexDamages[random.int(indexDamages.length)]!(storage, `${directory}/${log.name}/${name}`, random);
    }
    if (random.int(6) === 0) storage.delete(`${directory}/${log.name}/leader-epoch-checkpoint`);
  }

  // A wrong digit leaves the checkpoint well-formed, so a node can only detect it after a clean shutdown.
  if (storage.status(`${directory}/.kafka_cleanshutdown`) === null || random.int(2) === 0) return;
  const logs = storage.list(directory).filter(({ name }) => /^[a-z]+-\d+$/.test(name));
  const lines = logs.map(({ name }) => `${name.replace('-', ' ')} ${1000 + random.int(1000)}\n`);
  storage.replaceFile(`${directory}/log-start-offset-checkpoint`, Buffer.from(`0\n${lines.length}\n${lines.join('')}`));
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
