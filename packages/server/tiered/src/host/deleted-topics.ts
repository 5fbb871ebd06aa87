/**
 * Deletes the remote segments of deleted topics.
 *
 * As in JVM Kafka, the last leader of a partition deletes its segments immediately. If that leader crashes, or the
 * store is down for long, JVM Kafka leaves the objects in the store forever. In Skarab, another broker takes over. That
 * broker must have seen the topic's deletion, and must be reading the partition's remote log metadata.
 *
 * If a topic is unknown but was not seen to be deleted, the controller may have lost it. So its segments are kept, and
 * a warning is logged.
 */
import { partitionKeyOf, type Uuid } from '@skarab/base';
import { SegmentState, type TopicIdPartition } from '../core/remote-segment.ts';
import type { TieringCluster, TieringEnvironment } from '../ports.ts';
import type { MetadataTopic } from './metadata-topic.ts';
import { repeat } from './repeated-task.ts';
import type { SegmentTransfers } from './segment-transfers.ts';

const SEGMENTS_PER_ROUND = 1000;
const MAX_REMEMBERED_TOPICS = 10_000;
/** While scans keep finding segments of an unknown topic, a warning is logged once every this many scans. */
const SEARCHES_PER_WARNING = 20;

export class DeletedTopics {
  readonly #environment: TieringEnvironment;
  readonly #metadata: MetadataTopic;
  readonly #transfers: SegmentTransfers;
  /** The keys of the partitions whose segments are being deleted. */
  readonly #running = new Set<string>();
  /** The IDs of the topics whose deletion this broker has seen, the oldest first. */
  readonly #deleted = new Set<Uuid>();
  #topicIds: ReturnType<TieringCluster['topicIds']> | undefined;
  /** For each partition key, how many scans in a row have found segments whose topic does not exist. */
  #sightings = new Map<string, number>();

  constructor(environment: TieringEnvironment, metadata: MetadataTopic, transfers: SegmentTransfers) {
    this.#environment = environment;
    this.#metadata = metadata;
    this.#transfers = transfers;
  }

  start(): void {
    const failure = 'cannot look for the remote segments of deleted topics';
    void repeat(this.#environment, this.#environment.signal, { failure, fields: {}, run: async () => this.#search() });
  }

  /** Must be called when the cluster metadata has changed. */
  onClusterChanged(): void {
    const before = this.#topicIds;
    const now = this.#environment.cluster.topicIds();
    this.#topicIds = now;
    if (before === undefined || before === now) return;
    for (const id of before.keys()) if (!now.has(id)) this.#deleted.add(id);
    for (const id of this.#deleted)
      if (now.has(id) || this.#deleted.size > MAX_REMEMBERED_TOPICS) this.#deleted.delete(id);
  }

  /**
   * Deletes the segments of a partition whose topic is gone, and retries until all are deleted. If this broker has not
   * seen the topic being deleted, it starts no new segment deletions. It then only finishes those that other brokers
   * have begun.
   */
  delete(at: TopicIdPartition): void {
    const key = partitionKeyOf(at);
    if (this.#running.has(key)) return;
    this.#running.add(key);
    const done = new AbortController();
    const signal = AbortSignal.any([this.#environment.signal, done.signal]);

    const run = async (): Promise<boolean> => {
      // `skarab rebuild-tiered` may have recreated the topic, so catch up with the controller before deleting.
      if (this.#deletable(at).length > 0) await this.#environment.cluster.catchUp();
      const segments = this.#deletable(at);
      if (segments.length === 0) done.abort();
      else await this.#transfers.delete(segments, signal);
      return true;
    };

    const failure = 'cannot delete the remote segments of a deleted topic';
    void repeat(this.#environment, signal, { failure, fields: { ...at }, run }).then(() => {
      this.#running.delete(key);
      // Remove the topic's counters. Deleting the segments has recreated them, and they would otherwise stay in the
      // metrics forever.
      this.#environment.counts.byTopic.delete(at.topic);
    });
  }

  #deletable(at: TopicIdPartition) {
    const source = this.#metadata.partitionFor(at);
    if (source?.isReady !== true || this.#environment.cluster.hasTopic(at.topicId)) return [];
    const isDeleted = this.#deleted.has(at.topicId);
    const segments = source.state.tableOf(at).all();
    return [
      ...segments.filter(({ state }) => isDeleted || state === SegmentState.DELETE_STARTED).take(SEGMENTS_PER_ROUND),
    ];
  }

  #search(): boolean {
    const { cluster, logger } = this.#environment;
    const led = this.#metadata.led;
    const sightings = new Map<string, number>();

    for (const source of this.#metadata.ready) {
      for (const { at } of source.state.tables()) {
        if (cluster.hasTopic(at.topicId)) continue;
        const count = (this.#sightings.get(partitionKeyOf(at)) ?? 0) + 1;
        sightings.set(partitionKeyOf(at), count);

        // Brokers wait for different times before they delete, so that they rarely duplicate the work:
        // - The partition's last leader deletes immediately.
        // - The leader of the metadata partition waits for two scans.
        // - Any other broker waits for four scans.
        const isLed = led.includes(source);
        const isDeleted = this.#deleted.has(at.topicId);
        if (isLed ? count >= 2 : isDeleted && count >= 4) this.delete(at);
        if (isLed && !isDeleted && count % SEARCHES_PER_WARNING === 0) {
          const advice = 'skarab rebuild-tiered brings the topic back, and you can then keep or delete it';
          logger.warn({ ...at }, `keeping the remote segments of an unknown topic; ${advice}`);
        }
      }
    }

    this.#sightings = sightings;
    return false;
  }
}
