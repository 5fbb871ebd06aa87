/**
 * Creates missing topics on demand: user topics for Metadata requests, and internal topics for FindCoordinator
 * requests.
 *
 * Clients get their response immediately and retry. All topics of one request are created together, so that the
 * controller's limit on partitions per request applies to them. A topic is not requested again while its creation is in
 * flight. Source: kafka.server.DefaultAutoTopicCreationManager.
 */
import { type Logger, listed } from '@skarab/base';
import { REMOTE_LOG_METADATA_TOPIC } from '@skarab/config';
import type { RequestOrigin } from '@skarab/metadata';
import {
  type CreatableTopic,
  type CreateTopicsRequest,
  type CreateTopicsResponse,
  ErrorCode,
  errorName,
  newCreatableTopic,
  newCreateTopicsRequest,
} from '@skarab/protocol';

/**
 * The settings of automatically created topics. A partition count or replication factor of -1 lets the controller
 * choose.
 */
export interface AutoTopicSettings {
  /** `auto.create.topics.enable`; internal topics are created regardless. */
  readonly isEnabled: boolean;
  readonly numPartitions: number;
  readonly replicationFactor: number;
  /** The settings of the internal topics, by topic name. */
  readonly internalTopics: ReadonlyMap<string, InternalTopicSettings>;
}

export interface InternalTopicSettings {
  readonly numPartitions: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
}

/** Sends a CreateTopics request to the controller, on behalf of a client or of the broker itself. */
export type SendCreateTopics = (
  request: CreateTopicsRequest,
  client: RequestOrigin | undefined,
) => Promise<CreateTopicsResponse>;

const TIMEOUT_MS = 30_000;
const FAILED = 'cannot create topics automatically';

export class AutoTopicCreation {
  readonly #settings: AutoTopicSettings;
  readonly #send: SendCreateTopics;
  readonly #logger: Logger;
  readonly #inFlight = new Map<string, Promise<void>>();

  constructor(settings: AutoTopicSettings, send: SendCreateTopics, logger: Logger) {
    this.#settings = settings;
    this.#send = send;
    this.#logger = logger;
  }

  get isEnabled(): boolean {
    return this.#settings.isEnabled;
  }

  /**
   * Starts creating the topics, except those whose creation is already in flight. User topics count against the
   * controller mutation quota of `client` (KIP-599).
   */
  request(names: readonly string[], client?: RequestOrigin): void {
    // Never auto-create the remote log metadata topic. Tiered storage creates it with its own settings, because the
    // normal topic defaults would make the topic unusable or let its records expire.
    const missing = names.filter((name) => !this.#inFlight.has(name) && name !== REMOTE_LOG_METADATA_TOPIC);
    if (missing.length === 0) return;
    const request = newCreateTopicsRequest({
      timeoutMs: TIMEOUT_MS,
      topics: missing.map((name) => this.#describe(name)),
    });
    const settled = this.#send(request, client)
      .then(
        ({ topics }) => this.#logFailures(topics),
        (error: unknown) => this.#logger.warn({ topics: listed(missing, ', '), error: String(error) }, FAILED),
      )
      .finally(() => {
        for (const name of missing) this.#inFlight.delete(name);
      });
    for (const name of missing) this.#inFlight.set(name, settled);
  }

  /** Resolves once the controller has responded to the pending creation requests for the named topics. */
  async whenSettled(names: readonly string[]): Promise<void> {
    await Promise.all(names.map((name) => this.#inFlight.get(name)));
  }

  /** Logs one line for each kind of error. */
  #logFailures(results: CreateTopicsResponse['topics']): void {
    const failed = results.filter(
      ({ errorCode }) => errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS,
    );
    for (const [errorCode, topics] of Map.groupBy(failed, (topic) => topic.errorCode)) {
      const names = topics.map(({ name }) => name);
      this.#logger.warn(
        { topics: listed(names, ', '), error: errorName(errorCode), message: topics[0]!.errorMessage },
        FAILED,
      );
    }
  }

  #describe(name: string): CreatableTopic {
    const settings = this.#settings.internalTopics.get(name) ?? { ...this.#settings, configs: {} };
    const { numPartitions, replicationFactor, configs } = settings;
    return newCreatableTopic({
      name,
      numPartitions,
      replicationFactor,
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    });
  }
}
