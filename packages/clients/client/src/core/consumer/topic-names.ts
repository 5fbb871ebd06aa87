/** Resolves the topic IDs in a coordinator's assignment to topic names. */

import type { ExponentialBackoff, Uuid } from '@skarab/base';
import type { Call, MemberStep } from '@skarab/connections';
import {
  ErrorCode,
  type MetadataRequest,
  type MetadataResponse,
  metadataApi,
  newMetadataRequest,
  withVersions,
} from '@skarab/protocol';

/** Metadata requests can look up topics by ID from version 12 on. */
const metadataById = withVersions(metadataApi, { min: 12 });

export class TopicNames {
  readonly #backoff: ExponentialBackoff;
  readonly #onFound: () => void;
  readonly #names = new Map<Uuid, string>();
  #isBusy = false;
  #retryAtMs = 0;

  /** `onFound` is called when a lookup has resolved more topic names. */
  constructor(backoff: ExponentialBackoff, onFound: () => void) {
    this.#backoff = backoff;
    this.#onFound = onFound;
  }

  /** Returns the name of the topic, or undefined while it is unknown. */
  of(topicId: Uuid): string | undefined {
    return this.#names.get(topicId);
  }

  /** Looks up the topic IDs whose names are still unknown. */
  step(topicIds: readonly Uuid[], nowMs: number): MemberStep {
    const unknown = topicIds.filter((topicId) => !this.#names.has(topicId));
    if (unknown.length === 0 || this.#isBusy) return { calls: [], wakeAtMs: Number.POSITIVE_INFINITY };
    if (nowMs < this.#retryAtMs) return { calls: [], wakeAtMs: this.#retryAtMs };
    this.#isBusy = true;
    const topics = unknown.map((topicId) => ({ topicId, name: null }));
    const call: Call<MetadataRequest, MetadataResponse> = {
      api: metadataById,
      request: newMetadataRequest({ topics, allowAutoTopicCreation: false }),
      onResponse: (response, atMs) => this.#onResponse(response, atMs),
      onFailure: (_error, atMs) => this.#finish(atMs),
    };
    return { calls: [{ to: 'any', ...call }], wakeAtMs: Number.POSITIVE_INFINITY };
  }

  #onResponse({ topics }: MetadataResponse, nowMs: number): void {
    this.#finish(nowMs);
    for (const { topicId, name, errorCode } of topics)
      if (errorCode === ErrorCode.NONE && name !== null) this.#names.set(topicId, name);
    this.#onFound();
  }

  #finish(nowMs: number): void {
    this.#isBusy = false;
    this.#retryAtMs = nowMs + this.#backoff.delayMs(0);
  }
}
