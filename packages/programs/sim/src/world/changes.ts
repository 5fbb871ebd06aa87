/** Watches the bytes of a connection for requests that change the cluster's state, and for their responses. */
import { Buffer } from 'node:buffer';
import { apiInfo } from '@skarab/protocol';

/** Matches the read-only APIs. Any other API counts as a change. */
const CHANGES_NOTHING =
  /^(ApiVersions$|Metadata$|Fetch$|OffsetFetch$|OffsetFor|Find|List|Describe|Heartbeat$|StreamsGroupDescribe$|Get)/;
const SIZE_BYTES = 4;
/** The position of a request's client ID, after its size, API, version, correlation ID, and the size of the ID. */
const CLIENT_ID = 14;

export class Changes {
  /** The names of the state-changing requests that await a response, by correlation ID. */
  readonly #inFlight = new Map<number, string>();
  /** The bytes of a response that is still incomplete. */
  #received = Buffer.alloc(0);

  /**
   * Parses complete requests that are being sent. Returns a name for each request that changes state, such as
   * `Produce of CLIENT_ID`.
   */
  *inRequests(chunks: readonly Uint8Array[]): Generator<string> {
    for (let rest = Buffer.concat(chunks); rest.length > 0; rest = rest.subarray(SIZE_BYTES + rest.readInt32BE(0))) {
      const { name } = apiInfo(rest.readInt16BE(4))!;
      const idEnd = CLIENT_ID + rest.readInt16BE(CLIENT_ID - 2);
      // InitProducerId without a transactional ID changes nothing: the broker only hands out a producer ID. The
      // transactional ID follows the header's tags.
      if (CHANGES_NOTHING.test(name) || (name === 'InitProducerId' && rest[idEnd + 1] === 0)) continue;
      const change = `${name} of ${rest.toString('utf8', CLIENT_ID, idEnd)}`;
      this.#inFlight.set(rest.readInt32BE(8), change);
      yield change;
    }
  }

  /** Parses the next received bytes. Returns the names of the changes whose responses are now complete. */
  *inResponses(bytes: Uint8Array): Generator<string> {
    let rest = Buffer.concat([this.#received, bytes]);
    while (rest.length >= SIZE_BYTES && rest.length >= SIZE_BYTES + rest.readInt32BE(0)) {
      const change = this.#inFlight.get(rest.readInt32BE(4));
      if (this.#inFlight.delete(rest.readInt32BE(4))) yield change!;
      rest = rest.subarray(SIZE_BYTES + rest.readInt32BE(0));
    }
    this.#received = rest;
  }
}
