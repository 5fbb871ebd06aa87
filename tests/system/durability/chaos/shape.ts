/**
 * Draws the configuration of a cluster at random, from the features that production combines.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom } from '@skarab/base';

/** The disks and the bucket lie in a temporary directory, which is removed on disposal. */
export interface Shape extends Disposable {
  readonly description: string;
  /** TLS in network threads. */
  readonly hasThreads: boolean;
  /** Two nodes on each host. */
  readonly hasSecondNodes: boolean;
  readonly partitions: number;
  /** The configuration of the topic. */
  readonly configs: Readonly<Record<string, string>>;
  /** Undefined if every record must stay. */
  readonly retentionBytes: number | undefined;
  /** True if local segments are deleted, by retention or after they were copied to the bucket. */
  readonly deletesSegments: boolean;
  propertiesOf(host: number): Record<string, string>;
  /** The log directories of all nodes of a host. */
  logDirsOf(host: number): string[];
  /** The mount points of a host's disks that hold no metadata log. */
  dataDisksOf(host: number): string[];
}

const SEGMENT_BYTES = 16 * 1024;

const TIERING = {
  'remote.log.storage.system.enable': 'true',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '3',
  'remote.log.manager.task.interval.ms': '500',
  // The audit takes a response without records for a fault.
  'remote.fetch.max.wait.ms': '20000',
};

export function drawShape(seed: number): Shape {
  const random = seededRandom(seed * 7907);
  const pick = <Item>(...items: Item[]): Item => items[random.int(items.length)]!;
  const drawn = {
    disks: pick(1, 2, 3),
    hasMetadataDisk: pick(false, true),
    hasThreads: pick(false, true),
    // The harness finds the processes of a host in /proc.
    hasSecondNodes: pick(false, false, true) && process.platform === 'linux',
    racks: pick(0, 2, 3),
    partitions: pick(4, 12, 36),
    tiering: pick('none', 'memory cache', 'disk cache'),
    localRetentionBytes: pick(-2, SEGMENT_BYTES),
    retentionBytes: pick(undefined, 4 * SEGMENT_BYTES, 16 * SEGMENT_BYTES),
    retentionMs: pick(-1, 24 * 3_600_000),
  };
  const { disks, hasMetadataDisk, hasSecondNodes, racks, tiering, retentionBytes } = drawn;
  const isTiered = tiering !== 'none';

  const root = mkdtempSync(join(tmpdir(), 'skarab-chaos-'));
  const bucket = join(root, 'bucket');
  mkdirSync(bucket);
  const disksOf = (host: number) =>
    Array.from({ length: disks }, (_, disk) => join(root, `host-${host}`, `disk-${disk}`));

  return {
    ...drawn,
    description: JSON.stringify(drawn),
    deletesSegments: isTiered || retentionBytes !== undefined,
    configs: {
      'internal.segment.bytes': String(SEGMENT_BYTES),
      'retention.bytes': String(retentionBytes ?? -1),
      'retention.ms': String(drawn.retentionMs),
      ...(isTiered && { 'remote.storage.enable': 'true', 'local.retention.bytes': String(drawn.localRetentionBytes) }),
    },
    propertiesOf: (host) => ({
      'log.dirs': disksOf(host).join(','),
      'log.retention.check.interval.ms': '500',
      'log.initial.task.delay.ms': '200',
      ...(hasMetadataDisk && { 'metadata.log.dir': join(root, `host-${host}`, 'metadata') }),
      ...(racks > 0 && { 'broker.rack': `rack-${host % racks}` }),
      ...(isTiered && { ...TIERING, 'rsm.config.url': `file://${bucket}` }),
      ...(tiering === 'disk cache' && { 'rsm.config.fetch.chunk.cache.path': join(root, `host-${host}`, 'cache') }),
    }),
    logDirsOf: (host) =>
      disksOf(host).flatMap((disk) => [disk, ...(hasSecondNodes ? [join(disk, 'nodes', String(10_000 + host))] : [])]),
    dataDisksOf: (host) => disksOf(host).slice(hasMetadataDisk ? 0 : 1),
    [Symbol.dispose]: () => rmSync(root, { recursive: true, force: true, maxRetries: 3 }),
  };
}
