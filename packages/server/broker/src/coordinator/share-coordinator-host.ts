/**
 * Runs the share coordinator in this broker. Offers its requests as async methods, and deletes obsolete records from
 * `__share_group_state`.
 *
 * Source: org.apache.kafka.coordinator.share.ShareCoordinatorService.
 */
import { type Clock, type Logger, nextTurn, type Uuid } from '@skarab/base';
import {
  type PruneEffect,
  type ShareCoordinator,
  type SharePartitionKey,
  type ShareStateRequest,
  type ShareStateRequestKind,
  type ShareStateResponse,
  shareStatePieces,
} from '@skarab/coordinator';
import type { CompressionType } from '@skarab/records';
import { CoordinatorDriver } from './coordinator-driver.ts';
import type { CoordinatorLog } from './coordinator-log.ts';

interface ShareCoordinatorHostOptions {
  readonly shares: ShareCoordinator;
  readonly log: CoordinatorLog;
  /** Deletes the records below an offset of a partition. */
  readonly prune: (partition: number, offset: number) => void;
  /** `share.coordinator.state.topic.compression.codec` */
  readonly compression: CompressionType;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The number of partitions that are handled before yielding to the event loop. */
const MAX_PARTITIONS_PER_TURN = 500;

export class ShareCoordinatorHost {
  readonly #clock: Clock;
  readonly #shares: ShareCoordinator;
  /** The driver, to which the broker reports elections, commits and the shutdown. */
  readonly driver: CoordinatorDriver<PruneEffect>;

  constructor(options: ShareCoordinatorHostOptions) {
    const { shares, log, prune, compression, clock, logger } = options;
    this.#shares = shares;
    this.#clock = clock;
    this.driver = new CoordinatorDriver<PruneEffect>({
      coordinator: shares,
      log,
      name: 'share coordinator',
      compression,
      execute: ({ partition, offset }) => prune(partition, offset),
      clock,
      logger,
    });
  }

  /** Returns the partition of `__share_group_state` that holds a key. */
  partitionFor(key: SharePartitionKey): number {
    return this.#shares.partitionFor(key);
  }

  /**
   * Sends a request to the share coordinator and resolves with its response. The response has NOT_COORDINATOR errors if
   * this broker is not the coordinator.
   */
  async send<K extends ShareStateRequestKind>(kind: K, request: ShareStateRequest<K>): Promise<ShareStateResponse<K>> {
    const pieces = shareStatePieces(kind, request, MAX_PARTITIONS_PER_TURN);
    const responses: Promise<ShareStateResponse<K>>[] = [];
    for (const piece of pieces) {
      if (responses.length > 0) await nextTurn(this.#clock);
      responses.push(this.driver.request((token, nowMs) => this.#shares.handleRequest(kind, piece, token, nowMs)));
    }
    return responses.length === 1 ? responses[0]! : merge(await Promise.all(responses));
  }

  /** Called when share groups are enabled or disabled in the cluster. */
  onFeatureChanged(isEnabled: boolean): void {
    this.driver.apply((nowMs) => this.#shares.onFeatureChanged(isEnabled, nowMs));
  }

  /** Deletes the states of deleted topics. */
  onTopicsDeleted(topics: readonly { readonly id: Uuid }[]): void {
    this.driver.apply((nowMs) => this.#shares.onTopicsDeleted(new Set(topics.map(({ id }) => id)), nowMs));
  }
}

/**
 * Merges the responses to the parts of a request. If a topic's partitions were split between several parts, they are
 * joined under one topic entry.
 */
function merge<K extends ShareStateRequestKind>(responses: readonly ShareStateResponse<K>[]): ShareStateResponse<K> {
  const results: { topicId: Uuid; partitions: unknown[] }[] = [];
  for (const { topicId, partitions } of responses.flatMap((response) => response.results)) {
    const last = results.at(-1);
    if (last?.topicId !== topicId) results.push({ topicId, partitions: [...partitions] });
    else for (const partition of partitions) last.partitions.push(partition);
  }
  return { results } as unknown as ShareStateResponse<K>;
}
