/** Chooses a random configuration for a cluster and its topics, combining features as production clusters do. */
import type { Random } from '@skarab/base';
import { ARCHIVE_PROPERTIES } from '../workloads/archive.ts';
import { BATCH_BYTES, Retained, type RetainedTopic } from '../workloads/retained.ts';
import type { Scenario } from './scenario.ts';

const DISKS = [
  { 'log.dirs': '/data' },
  { 'log.dirs': '/data,/more' },
  { 'log.dirs': '/data,/more,/third' },
  { 'log.dirs': '/data', 'metadata.log.dir': '/quorum' },
  { 'log.dirs': '/data,/more', 'metadata.log.dir': '/quorum' },
];

const CACHES = [
  {},
  { 'rsm.config.fetch.chunk.cache.size': '65536', 'rsm.config.chunk.size': '256' },
  { 'rsm.config.fetch.manifest.cache.size': '1', 'rsm.config.fetch.indexes.cache.size': '200' },
];

const CLEANUP_PROPERTIES = {
  'log.retention.check.interval.ms': '300',
  'log.initial.task.delay.ms': '50',
  'log.segment.delete.delay.ms': '500',
};

const pick = <Item>(random: Random, items: readonly Item[]): Item => items[random.int(items.length)]!;

export const drawProductionShape: NonNullable<Scenario<Retained>['draw']> = (random) => {
  const nodes = pick(random, [1, 1, 3, 4]);
  const replicas = Math.min(nodes, 3);
  const isTiered = random.int(2) === 0;
  const topics = ['sized', 'timed'].map((name) => drawTopic(random, name, replicas, isTiered));

  const tiering = {
    ...ARCHIVE_PROPERTIES,
    ...pick(random, CACHES),
    'rlmm.config.remote.log.metadata.topic.num.partitions': pick(random, ['1', '5']),
    'rlmm.config.remote.log.metadata.topic.replication.factor': String(replicas),
    'rlmm.config.remote.log.metadata.topic.min.isr': String(Math.min(replicas, 2)),
  };
  return {
    nodes,
    voters: replicas,
    racks: pick(random, [0, 2, 3]),
    hasLongTurns: random.int(2) === 0,
    properties: { ...pick(random, DISKS), ...(isTiered && tiering), ...CLEANUP_PROPERTIES },
    workload: (simulation, admin) => new Retained(simulation, admin, topics),
  };
};

function drawTopic(random: Random, name: string, replicas: number, isTiered: boolean): RetainedTopic {
  const isSized = name === 'sized';
  const tiers = { 'remote.storage.enable': 'true', 'local.retention.ms': pick(random, ['-2', '-2', '1000']) };
  return {
    name,
    partitions: pick(random, isSized ? [2, 12, 16] : [1, 3]),
    replicationFactor: random.int(4) === 0 ? 1 : replicas,
    retention: isSized
      ? { ms: -1, bytes: pick(random, [12, 30]) * BATCH_BYTES }
      : { ms: pick(random, [6000, 600_000]), bytes: -1 },
    configs: {
      'internal.segment.bytes': String(4 * BATCH_BYTES),
      'index.interval.bytes': '100',
      ...(isTiered && tiers),
    },
  };
}
