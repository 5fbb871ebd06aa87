/**
 * Creates the internal topics of streams groups: the repartition and changelog topics that a heartbeat has found
 * missing.
 *
 * Members get their response immediately and send another heartbeat. If a creation fails, its error is reported to the
 * members until the error expires. Only then is the creation retried.
 * Source: kafka.server.DefaultAutoTopicCreationManager (createStreamsInternalTopics,
 * getStreamsInternalTopicCreationErrors), ExpiringErrorCache.
 */
import { type Clock, type Logger, messageOf } from '@skarab/base';
import type { RequestOrigin } from '@skarab/metadata';
import { type CreatableTopic, ErrorCode, errorName, newCreateTopicsRequest } from '@skarab/protocol';
import type { SendCreateTopics } from './auto-topic-creation.ts';

const TIMEOUT_MS = 30_000;
/** The maximum number of cached creation errors. Above it, the oldest errors are evicted. */
const MAX_ERRORS = 1000;

interface CreationError {
  readonly message: string;
  readonly expiresAtMs: number;
}

export class StreamsTopicCreation {
  readonly #send: SendCreateTopics;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #inFlight = new Set<string>();
  readonly #errors = new Map<string, CreationError>();

  constructor(send: SendCreateTopics, clock: Clock, logger: Logger) {
    this.#send = send;
    this.#clock = clock;
    this.#logger = logger;
  }

  /**
   * Starts creating `topics`. Skips topics whose creation is in flight or has failed recently. A creation error is
   * remembered for `errorTtlMs`.
   */
  request(topics: readonly CreatableTopic[], client: RequestOrigin, errorTtlMs: number): void {
    const wanted = topics.filter(({ name }) => this.#errorOf(name) === undefined && !this.#inFlight.has(name));
    if (wanted.length === 0) return;
    for (const { name } of wanted) this.#inFlight.add(name);
    const request = newCreateTopicsRequest({ timeoutMs: TIMEOUT_MS, topics: wanted });

    this.#send(request, client).then(
      (response) => {
        for (const { name } of wanted) this.#inFlight.delete(name);
        for (const { name, errorCode, errorMessage } of response.topics) {
          if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) continue;
          this.#remember(name, errorMessage ?? errorName(errorCode), errorTtlMs);
        }
      },
      (error: unknown) => {
        for (const { name } of wanted) {
          this.#inFlight.delete(name);
          this.#remember(name, messageOf(error), errorTtlMs);
        }
      },
    );
  }

  /** Returns a map from topic name to the topic's creation error. Expired errors are left out. */
  errorsOf(names: readonly string[]): Map<string, string> {
    const errors = names.map((name): [string, string | undefined] => [name, this.#errorOf(name)]);
    return new Map(errors.filter((entry): entry is [string, string] => entry[1] !== undefined));
  }

  #errorOf(name: string): string | undefined {
    const error = this.#errors.get(name);
    if (error === undefined || error.expiresAtMs > this.#clock.nowMs()) return error?.message;
    this.#errors.delete(name);
    return undefined;
  }

  #remember(name: string, message: string, ttlMs: number): void {
    this.#logger.warn({ topic: name, message }, 'cannot create an internal topic of a streams group');
    this.#errors.delete(name);
    this.#errors.set(name, { message, expiresAtMs: this.#clock.nowMs() + ttlMs });
    for (const oldest of this.#errors.keys()) {
      if (this.#errors.size <= MAX_ERRORS) break;
      this.#errors.delete(oldest);
    }
  }
}
