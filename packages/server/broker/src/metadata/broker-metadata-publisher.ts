/**
 * Applies committed metadata to the broker's configurations, replicas and coordinators, and makes it visible to
 * clients.
 *
 * Updates are applied one after the other. Clients see an image only once its replicas exist, so a new topic can be
 * used as soon as it is visible.
 * Source: kafka.server.metadata.BrokerMetadataPublisher.
 */
import { type Clock, type Logger, stackOf } from '@skarab/base';
import { ConfigResourceType, type DynamicBrokerConfig } from '@skarab/config';
import type { LoaderManifest, MetadataDelta, MetadataImage, MetadataPublisher } from '@skarab/metadata';
import type { LeaderAndEpoch } from '@skarab/raft';
import type { ReplicaManager } from '../replica/replica-manager.ts';
import { applyBrokerConfigs } from './dynamic-config-publisher.ts';
import type { MetadataCache } from './metadata-cache.ts';

interface BrokerMetadataPublisherDependencies {
  readonly cache: MetadataCache;
  readonly replicas: Pick<ReplicaManager, 'stepsOf' | 'run' | 'onTopicConfigChanged' | 'onFirstMetadata'>;
  readonly config: DynamicBrokerConfig;
  /** Called once the image is visible to clients. */
  readonly onPublished: (image: MetadataImage, delta: MetadataDelta) => void;
  readonly onTopicsDeleted: (topics: readonly { readonly id: string; readonly name: string }[]) => void;
  /** Called when the active controller changes, including when the cluster is left without one. */
  readonly onControllerChange: (leader: LeaderAndEpoch) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Update {
  readonly delta: MetadataDelta;
  readonly image: MetadataImage;
}

/** After applying queued updates for this long, the publisher yields to the event loop. */
const SLICE_MS = 4;

export class BrokerMetadataPublisher implements MetadataPublisher {
  readonly name = 'BrokerMetadataPublisher';
  readonly #deps: BrokerMetadataPublisherDependencies;
  readonly #queue: Update[] = [];
  readonly #waiting: { readonly offset: number; readonly resolve: () => void }[] = [];
  #isApplying = false;
  #isFirst = true;

  constructor(deps: BrokerMetadataPublisherDependencies) {
    this.#deps = deps;
  }

  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage, _manifest: LoaderManifest): void {
    this.#queue.push({ delta, image });
    this.#applyNext();
  }

  onControllerChange(leader: LeaderAndEpoch): void {
    this.#deps.onControllerChange(leader);
  }

  /** Resolves once the metadata up to `offset` is visible to clients. */
  whenPublished(offset: number): Promise<void> {
    if (this.#deps.cache.image.provenance.lastContainedOffset >= offset) return Promise.resolve();
    return new Promise((resolve) => this.#waiting.push({ offset, resolve }));
  }

  /**
   * Applies queued updates. Stops when the time slice is used up, or when an update cannot finish in this event loop
   * iteration.
   */
  #applyNext(): void {
    const { clock } = this.#deps;
    const start = clock.monotonicMs();
    while (!this.#isApplying && this.#queue.length > 0) {
      this.#isApplying = true;
      if (clock.monotonicMs() - start >= SLICE_MS) clock.soon(() => this.#continue());
      else this.#apply(this.#queue[0]!);
    }
  }

  /**
   * Code path: metadata-record, step 8 — applies a change to the broker: configurations and replicas, then the metadata
   * cache that clients see, and the coordinators.
   */
  #apply({ delta, image }: Update): void {
    this.#deps.cache.newestImage = image;
    this.#try('configurations', () => this.#applyConfigs(delta, image));
    const steps = this.#deps.replicas.stepsOf(delta).map((step) => () => this.#try('replicas', step));
    let isSameTurn = true;
    this.#deps.replicas.run(steps, () => {
      this.#queue.shift();
      if (this.#isFirst) this.#try('strays', () => this.#deps.replicas.onFirstMetadata());
      this.#isFirst = false;
      this.#publish(delta, image);
      if (isSameTurn) this.#isApplying = false;
      else this.#continue();
    });
    isSameTurn = false;
  }

  /**
   * Runs one part of an update. An error is only logged, so that the rest of the update and later updates still apply.
   */
  #try(part: string, apply: () => void): void {
    try {
      apply();
    } catch (error) {
      this.#deps.logger.error({ part, error: stackOf(error) }, 'cannot apply part of a metadata update');
    }
  }

  #continue(): void {
    this.#isApplying = false;
    this.#applyNext();
  }

  #publish(delta: MetadataDelta, image: MetadataImage): void {
    this.#deps.cache.publish(image);
    this.#try('listeners', () => this.#deps.onPublished(image, delta));
    const deleted = delta.topics === null ? [] : [...delta.topics.deletedTopicIds];
    if (deleted.length > 0) {
      const topics = deleted.map((id) => ({ id, name: delta.image.topics.byId.get(id)?.name ?? '' }));
      this.#try('deleted topics', () => this.#deps.onTopicsDeleted(topics));
    }
    const { lastContainedOffset } = image.provenance;
    for (const waiting of this.#waiting.splice(0)) {
      if (waiting.offset <= lastContainedOffset) waiting.resolve();
      else this.#waiting.push(waiting);
    }
  }

  #applyConfigs(delta: MetadataDelta, image: MetadataImage): void {
    if (delta.configs === null) return;
    const { config, replicas, logger } = this.#deps;
    for (const { resource } of delta.configs.changedResources) {
      const { type, name } = resource;
      if (type === ConfigResourceType.TOPIC) replicas.onTopicConfigChanged(name);
      else if (type === ConfigResourceType.BROKER) applyBrokerConfigs(config, image, name, logger);
    }
  }
}
