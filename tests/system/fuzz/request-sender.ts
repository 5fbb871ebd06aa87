/**
 * Sends requests over several connections and collects IDs from the responses.
 *
 * If a response does not come in time (for a delayed fetch or a joining member, say), the next request uses a new
 * connection. The old one stays open for a while.
 * Uses no client of the product: it must send what those cannot, and judge the broker independently.
 */
import { ApiKey, apiCodecs, decodeEnvelopeResponse, decodeResponseFrame } from '@skarab/protocol';
import { ConnectionClosed, RawClient, ResponseTimeout } from '../../harness/raw-client/raw-client.ts';
import { encodeFuzzRequest, type FuzzRequest, type Listener } from './fuzz-request.ts';
import { ObservedValues } from './observed-values.ts';

const RESPONSE_TIMEOUT_MS = 150;
const MAX_ABANDONED = 50;

/** The ports of each node. */
export type Ports = readonly Readonly<Record<Listener, number>>[];

export interface Tally {
  sent: number;
  responded: number;
  /** The node closed the connection. */
  closed: number;
  /** No response within the timeout. */
  timedOut: number;
}

export class RequestSender {
  readonly observed = new ObservedValues();
  readonly tally: Tally = { sent: 0, responded: 0, closed: 0, timedOut: 0 };
  /** Responses that could not be decoded. */
  readonly faults: string[] = [];
  readonly #ports: Ports;
  /** Connections whose last request timed out. */
  readonly #abandoned: RawClient[] = [];
  #lastCorrelationId = 1_000_000;

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  /** Sends all requests, `width` at a time. Resolves once each has a response or has timed out. */
  async send(requests: readonly FuzzRequest[], width: number): Promise<void> {
    const queue = requests.values();
    await Promise.all(Array.from({ length: width }, () => this.#sendFrom(queue)));
  }

  close(): void {
    for (const client of this.#abandoned.splice(0)) client.close();
  }

  async #sendFrom(queue: Iterable<FuzzRequest>): Promise<void> {
    const clients = new Map<number, RawClient>();
    for (const request of queue) {
      const port = this.#ports[request.node]![request.listener];
      const known = clients.get(port);
      const client = known === undefined || known.isClosed ? await connect(port) : known;
      if (client === undefined) return;
      clients.set(port, client);
      if (await this.#sendOne(client, request)) continue;
      clients.delete(port);
      this.#abandoned.push(client);
      if (this.#abandoned.length > MAX_ABANDONED) this.#abandoned.shift()!.close();
    }
    for (const client of clients.values()) client.close();
  }

  /** Resolves to true if the connection can be used again. */
  async #sendOne(client: RawClient, request: FuzzRequest): Promise<boolean> {
    const correlationId = ++this.#lastCorrelationId;
    const frame = encodeFuzzRequest(request, correlationId, this.observed);
    this.tally.sent++;
    const response = client.responseTo(correlationId, `API ${request.apiKey}`, RESPONSE_TIMEOUT_MS);
    client.write(frame);

    try {
      const bytes = await response;
      this.tally.responded++;
      if (request.damage === null) this.#inspect(bytes, request);
      return true;
    } catch (error) {
      if (error instanceof ConnectionClosed) {
        this.tally.closed++;
        return true;
      }
      if (!(error instanceof ResponseTimeout)) throw error;
      this.tally.timedOut++;
      return false;
    }
  }

  #inspect(bytes: Uint8Array, { isEnveloped, apiKey, version }: FuzzRequest): void {
    // ApiVersions responds in version 0 if the requested version is not supported.
    if (apiKey === ApiKey.API_VERSIONS) return;
    try {
      let frame = bytes;
      if (isEnveloped) {
        const { responseData } = decodeEnvelopeResponse(decodeResponseFrame(bytes, ApiKey.ENVELOPE, 0).body, 0);
        if (responseData === null) return;
        frame = responseData;
      }
      const { body } = decodeResponseFrame(frame, apiKey, version);
      const response = apiCodecs.get(apiKey)!.response.decode(body, version);
      body.expectEnd();
      this.observed.collect(response);
    } catch (error) {
      this.faults.push(`cannot decode the response to API ${apiKey} version ${version}: ${error}`);
    }
  }
}

/** Resolves to undefined if the node is down, which the campaign detects. */
async function connect(port: number): Promise<RawClient | undefined> {
  return RawClient.connect(port, { clientId: 'fuzz' }).catch(() => undefined);
}
