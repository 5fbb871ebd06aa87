/**
 * The APIs and versions that a listener serves. An API is served if it has a handler, in the versions that Kafka's API
 * table lists.
 *
 * APIs without a handler are not advertised. Unstable latest versions are hidden unless `unstable.api.versions.enable`
 * is set.
 */
import { ApiKey } from '@skarab/protocol';
import type { AnyApiHandler } from './api-handler.ts';

/** An API that the listener serves and advertises in ApiVersions responses. */
export interface ServedApi {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
  /** True for APIs that only brokers and controllers call. */
  readonly isClusterAction: boolean;
  readonly handler: AnyApiHandler;
}

/**
 * Produce is advertised from version 0, which librdkafka expects, though only version 3 and later are served
 * (KAFKA-18659).
 */
const PRODUCE_ADVERTISED_MIN_VERSION = 0;

export class ServedApis {
  readonly #byKey = new Map<number, ServedApi>();
  readonly #unstableVersions: boolean;

  constructor(unstableVersions: boolean) {
    this.#unstableVersions = unstableVersions;
  }

  /**
   * Registers the handlers. This is separate from the constructor, because the ApiVersions and Envelope handlers need
   * this object.
   */
  register(handlers: readonly AnyApiHandler[]): void {
    for (const handler of [...handlers].sort((a, b) => a.api.key - b.api.key)) {
      const { key, validVersions, latestVersionUnstable, clusterAction } = handler.api;
      const hidesLast = latestVersionUnstable && !this.#unstableVersions;
      this.#byKey.set(key, {
        apiKey: key,
        minVersion: validVersions.min,
        maxVersion: validVersions.max - (hidesLast ? 1 : 0),
        isClusterAction: clusterAction,
        handler,
      });
    }
  }

  /** Returns undefined if the API is not served. */
  get(apiKey: number): ServedApi | undefined {
    return this.#byKey.get(apiKey);
  }

  serves(apiKey: number, version: number): boolean {
    const api = this.#byKey.get(apiKey);
    return api !== undefined && version >= api.minVersion && version <= api.maxVersion;
  }

  /** Returns the table for ApiVersions responses, ordered by key. */
  advertised(): { readonly apiKey: number; readonly minVersion: number; readonly maxVersion: number }[] {
    return [...this.#byKey.values()].map(({ apiKey, minVersion, maxVersion }) => ({
      apiKey,
      minVersion: apiKey === ApiKey.PRODUCE ? PRODUCE_ADVERTISED_MIN_VERSION : minVersion,
      maxVersion,
    }));
  }
}
