/** Follows a flow's offset map, and the offset syncs that JVM MirrorMaker has written for it. */
import type { Admin } from '@skarab/client';
import { internalTopic } from './clients.ts';
import type { Side } from './core/client-properties.ts';
import { decodeRuns, decodeSync, isOwnSync } from './core/formats.ts';
import { OffsetMap } from './core/offset-map.ts';
import { createReplicationPolicy, locateSyncsTopic } from './core/selection.ts';
import type { SelectingSettings, SourceSettings } from './core/settings.ts';
import { type FollowedTopic, type FollowerContext, TopicFollower } from './topic-follower.ts';

/** Small segments let compaction keep the topic short, so that it is read quickly. */
export const mapTopicDefinition = (settings: SourceSettings) =>
  internalTopic(
    createReplicationPolicy(settings).mapTopic(settings['source.cluster.alias']),
    settings['offset-syncs.topic.replication.factor'],
    { 'segment.bytes': 16 * 1024 * 1024 },
  );

/** Returns the map topic of the flow that writes to `side`. For the source, that is the opposite flow. */
export function mapTopicOf(settings: SelectingSettings, side: Side, map: OffsetMap): FollowedTopic {
  const alias = settings[side === 'target' ? 'source.cluster.alias' : 'target.cluster.alias'];
  return {
    side,
    topic: createReplicationPolicy(settings).mapTopic(alias),
    apply(record) {
      const runs = decodeRuns(record);
      map.of(runs).addRuns(runs, record.timestamp);
    },
  };
}

export class MapReader implements AsyncDisposable {
  readonly map: OffsetMap;
  readonly #runs: TopicFollower;
  readonly #syncs: TopicFollower;
  readonly #syncsSide: Side;

  constructor(context: FollowerContext & { readonly settings: SelectingSettings }) {
    const { settings } = context;
    const { side, topic } = locateSyncsTopic(settings);
    this.map = new OffsetMap(settings['offset.runs.max']);
    this.#syncsSide = side;
    this.#runs = new TopicFollower(context, mapTopicOf(settings, 'target', this.map));
    this.#syncs = new TopicFollower(context, {
      side,
      topic,
      apply: (record) => {
        const sync = decodeSync(record);
        if (!isOwnSync(record)) this.map.of(sync).addSync(sync, record.timestamp);
      },
    });
  }

  /**
   * Without a client for the cluster that has the offset syncs, it reads only the map.
   *
   * @throws the errors of Kafka.
   */
  async catchUp(admins: { readonly source?: Admin | undefined; readonly target: Admin }): Promise<void> {
    await this.#runs.catchUp(admins.target);
    const admin = admins[this.#syncsSide];
    if (admin !== undefined) await this.#syncs.catchUp(admin);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#runs[Symbol.asyncDispose](), this.#syncs[Symbol.asyncDispose]()]);
  }
}
