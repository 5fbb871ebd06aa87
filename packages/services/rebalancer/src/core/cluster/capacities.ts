/** Parses Cruise Control's capacity files, and applies their disk sizes. */
import { ConfigError } from '@skarab/base';
import * as v from 'valibot';
import { type BrokerState, type DiskState, freeBytesOn } from './snapshot.ts';

/** What one broker may use, in bytes and bytes per second. */
export interface Capacity {
  /** The size of all log directories together, or the size of each by its path. */
  readonly disk?: number | Readonly<Record<string, number>> | undefined;
  readonly networkIn?: number | undefined;
  readonly networkOut?: number | undefined;
}

/** The capacities by broker ID. The ID -1 stands for all brokers that are not listed. */
export type Capacities = ReadonlyMap<number, Capacity>;

const NUMBER = v.pipe(v.union([v.string(), v.number()]), v.transform(Number), v.number(), v.finite());
const amount = (unit: number) =>
  v.pipe(
    NUMBER,
    v.gtValue(0),
    v.transform((value) => Math.ceil(value * unit)),
  );
const KIB = amount(2 ** 10);
const MIB = amount(2 ** 20);

const ENTRY = v.object({
  brokerId: v.pipe(NUMBER, v.integer(), v.minValue(-1)),
  capacity: v.strictObject({
    DISK: v.optional(v.union([MIB, v.record(v.string(), MIB)])),
    NW_IN: v.optional(KIB),
    NW_OUT: v.optional(KIB),
    // Each broker's CPU load is a share of its own capacity, so this value is not needed.
    CPU: v.optional(v.unknown()),
  }),
});
const FILE = v.pipe(v.string(), v.parseJson(), v.object({ brokerCapacities: v.array(ENTRY) }));

/** @throws ConfigError if the JSON is no valid capacity file. `path` is for the message. */
export function parseCapacities(json: string, path: string): Capacities {
  const result = v.safeParse(FILE, json);
  if (!result.success) {
    const where = v.getDotPath(result.issues[0]) ?? 'its JSON';
    throw new ConfigError('capacity.config.file', path, `it is not a capacity file of Cruise Control; check ${where}`);
  }

  return new Map(
    result.output.brokerCapacities.map(({ brokerId, capacity }) => [
      brokerId,
      { disk: capacity.DISK, networkIn: capacity.NW_IN, networkOut: capacity.NW_OUT },
    ]),
  );
}

/**
 * Applies a broker's configured disk size to one of its `diskCount` disks, whose logs take `logBytes`. The volume
 * itself remains the limit if it has less room, because a file cannot make a disk larger.
 */
export function limitDisk(
  disk: DiskState,
  { disk: sizes }: Capacity,
  diskCount: number,
  logBytes: number,
  threshold: number,
): DiskState {
  const totalBytes =
    typeof sizes === 'number' ? Math.ceil(sizes / diskCount) : (sizes?.[disk.path] ?? sizes?.[`${disk.path}/`]);
  if (totalBytes === undefined) return disk;
  const configured = { ...disk, totalBytes, usedBytes: logBytes };
  return freeBytesOn(configured, threshold) < freeBytesOn(disk, threshold) ? configured : disk;
}

/** Returns a warning for each entry that matches no broker or no log directory, and therefore limits nothing. */
export function warnOfUnusedCapacities(capacities: Capacities, brokers: readonly BrokerState[]): string[] {
  return [...capacities].flatMap(([brokerId, { disk = 0 }]) => {
    const meant = brokers.filter(({ id }) => id === brokerId || (brokerId === -1 && !capacities.has(id)));
    if (meant.length === 0)
      return brokerId === -1 ? [] : [`The capacity file names broker ${brokerId}, which does not exist.`];
    const paths = meant.flatMap(({ disks }) => disks.flatMap(({ path }) => [path, `${path}/`]));
    const unknown =
      typeof disk === 'number' || paths.length === 0 ? [] : Object.keys(disk).filter((path) => !paths.includes(path));
    return unknown.map(
      (path) => `The capacity file names ${path} for broker ${brokerId}, but that is no log directory.`,
    );
  });
}
