/**
 * Judges whether the dead letter queue (DLQ) of a share group can work. Brokers accept any name, and check it only when
 * a record fails.
 */
import type { PartitionDescription } from '@skarab/client';
import { ifKnown, type Reading, Unknown } from './reading.ts';

export const QUEUE_CONFIGS = {
  name: 'errors.deadletterqueue.topic.name',
  prefix: 'errors.deadletterqueue.topic.name.prefix',
  autoCreate: 'errors.deadletterqueue.auto.create.topics.enable',
  enable: 'errors.deadletterqueue.group.enable',
  minInSync: 'min.insync.replicas',
} as const;

export interface QueueFacts {
  readonly topic: string;
  /** The values of `QUEUE_CONFIGS` at a broker and at the topic, as far as they could be read. */
  readonly configs: ReadonlyMap<string, string | null>;
  readonly shareVersion: number | undefined;
  readonly partitions: Reading<readonly Pick<PartitionDescription, 'leader' | 'replicas' | 'inSyncReplicas'>[]>;
}

/** Returns a warning, or undefined if the queue is known to work. */
export function queueWarning({ topic, configs, shareVersion, partitions }: QueueFacts): string | undefined {
  const lost = (reason: string): string => `Failed records are dropped without dead letters, because ${reason}.`;
  const prefix = configs.get(QUEUE_CONFIGS.prefix);
  const autoCreate = configs.get(QUEUE_CONFIGS.autoCreate);
  const enable = configs.get(QUEUE_CONFIGS.enable);
  const isMissing = partitions instanceof Unknown && partitions.isDeleted;

  if (shareVersion !== undefined && shareVersion < 2) return lost('the feature share.version is below 2');
  if (prefix != null && !topic.startsWith(prefix)) return lost(`the name ${topic} does not start with ${prefix}`);
  if (isMissing && autoCreate === 'true') return undefined;
  if (isMissing && autoCreate === 'false') return lost(`the topic ${topic} does not exist`);
  if (enable === 'false') return lost(`the topic ${topic} needs ${QUEUE_CONFIGS.enable}=true`);

  const minInSync = Number(configs.get(QUEUE_CONFIGS.minInSync) ?? 1);
  const isDown = ifKnown(partitions)?.some(
    ({ leader, replicas, inSyncReplicas }) =>
      leader === null || inSyncReplicas.length < Math.min(minInSync, replicas.length),
  );
  if (isDown)
    return `A partition of ${topic} has no leader or too few in-sync replicas. Failed records wait for it, which can stop the group.`;
  if (isMissing)
    return `The dead letter queue ${topic} does not exist. Unless brokers create it, failed records are dropped.`;
  return isDown === undefined || enable == null || prefix == null
    ? `The console cannot read all settings of the dead letter queue ${topic}, so it cannot tell whether it works.`
    : undefined;
}
