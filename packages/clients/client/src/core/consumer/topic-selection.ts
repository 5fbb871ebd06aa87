/**
 * The topics of a subscription: names, a regular expression, or a filter that the client applies to the names of all
 * topics.
 */
import type { ExponentialBackoff } from '@skarab/base';
import type { Call, MemberStep } from '@skarab/connections';
import {
  ErrorCode,
  type MetadataRequest,
  type MetadataResponse,
  metadataApi,
  newMetadataRequest,
} from '@skarab/protocol';
import { type ClientError, clientError } from '../../client-error.ts';

/** Returns whether to read a topic. Internal topics are never read. */
export type TopicFilter = (topic: string) => boolean;

export type Topics = readonly string[] | RegExp | TopicFilter;

export function areNames(topics: Topics): topics is readonly string[] {
  return Array.isArray(topics);
}

/** Returns the sorted topic names that match a pattern or a filter. If the filter throws, returns the error instead. */
export function selectTopics(names: Iterable<string>, selection: RegExp | TopicFilter): string[] | ClientError {
  try {
    return [...names].filter((name) => (selection instanceof RegExp ? selection.test(name) : selection(name))).sort();
  } catch (error) {
    return clientError('cannot select the topics of the subscription', error);
  }
}

/**
 * Periodically lists all topics and applies the subscription's filter function to them, because brokers cannot evaluate
 * a JavaScript function.
 */
export class FilteredTopics {
  /** The names of the topics that pass the filter. Undefined until the first metadata response. */
  names: readonly string[] | undefined;
  readonly #filter: TopicFilter;
  readonly #intervalMs: number;
  readonly #backoff: ExponentialBackoff;
  readonly #onChange: (error?: ClientError) => void;
  #refreshAtMs = 0;

  /** `onChange` is called when the names have changed, or the filter has failed. */
  constructor(
    filter: TopicFilter,
    intervalMs: number,
    backoff: ExponentialBackoff,
    onChange: (error?: ClientError) => void,
  ) {
    this.#filter = filter;
    this.#intervalMs = intervalMs;
    this.#backoff = backoff;
    this.#onChange = onChange;
  }

  step(nowMs: number): MemberStep {
    if (nowMs < this.#refreshAtMs) return { calls: [], wakeAtMs: this.#refreshAtMs };
    this.#refreshAtMs = Number.POSITIVE_INFINITY;
    const call: Call<MetadataRequest, MetadataResponse> = {
      api: metadataApi,
      request: newMetadataRequest({ topics: null, allowAutoTopicCreation: false }),
      onResponse: (response, atMs) => this.#onResponse(response, atMs),
      onFailure: (_error, atMs) => {
        this.#refreshAtMs = atMs + this.#backoff.delayMs(0);
      },
    };
    return { calls: [{ to: 'any', ...call }], wakeAtMs: this.#refreshAtMs };
  }

  #onResponse({ topics }: MetadataResponse, nowMs: number): void {
    this.#refreshAtMs = nowMs + this.#intervalMs;
    const existing = topics.filter(({ errorCode, isInternal }) => errorCode === ErrorCode.NONE && !isInternal);
    const selected = selectTopics(
      existing.map(({ name }) => name!),
      this.#filter,
    );

    if (!Array.isArray(selected)) this.#onChange(selected);
    else if (selected.join() !== this.names?.join()) {
      this.names = selected;
      this.#onChange();
    }
  }
}
