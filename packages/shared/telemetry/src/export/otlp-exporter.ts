/**
 * Sends encoded metrics or spans to an OpenTelemetry collector by OTLP over HTTP.
 *
 * One request is in flight at a time and carries all messages that have arrived in the meantime.
 *
 * - If the collector is unreachable or overloaded, the request is repeated. The oldest waiting messages are dropped
 *   once the queue exceeds `MAX_QUEUED_BYTES`.
 * - If the collector rejects a request with several messages, they are sent again one by one. That way one client's
 *   malformed metrics do not affect the metrics of other clients.
 */
import { unescape as decodePercents } from 'node:querystring';
import { backoffMs, type Clock, type Logger, sleep } from '@skarab/base';

const MAX_QUEUED_BYTES = 16 << 20;
const MAX_REQUEST_BYTES = 4 << 20;
const TIMEOUT_MS = 10_000;
const BACKOFF = { initialMs: 1000, maxMs: 30_000 };
const WARNING_INTERVAL_MS = 60_000;
/** The HTTP statuses after which OTLP allows a request to be retried. */
const RETRIABLE: ReadonlySet<number> = new Set([429, 502, 503, 504]);

interface OtlpExporterOptions {
  /** May contain a user name and password for HTTP's basic authentication. */
  readonly url: URL;
  /** Additional HTTP headers, such as those for authentication. They must be valid. */
  readonly headers?: Readonly<Record<string, string>>;
  /** What is being exported, such as metrics or spans. It is used in warnings. */
  readonly what: string;
  /** Called for each message that is lost. */
  readonly onDropped: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

type Outcome = 'sent' | 'rejected' | 'failed';

export class OtlpExporter {
  readonly #options: OtlpExporterOptions;
  readonly #address: string;
  readonly #headers: Headers;
  readonly #queue: Uint8Array[] = [];
  readonly #stop = new AbortController();
  #queuedBytes = 0;
  #isSending = false;
  #warnedMs = Number.NEGATIVE_INFINITY;

  constructor(options: OtlpExporterOptions) {
    this.#options = options;
    const url = new URL(options.url);
    // Unlike `decodeURIComponent`, `decodePercents` accepts a % that is not part of an escape sequence, which is common
    // in passwords.
    const credentials = `${decodePercents(url.username)}:${decodePercents(url.password)}`;
    url.username = '';
    url.password = '';
    this.#address = url.href;
    this.#headers = new Headers(options.headers);
    this.#headers.set('content-type', 'application/x-protobuf');
    if (credentials !== ':') this.#headers.set('authorization', `Basic ${Buffer.from(credentials).toString('base64')}`);
  }

  /** Queues an encoded MetricsData or TracesData message. */
  add(message: Uint8Array): void {
    if (this.#stop.signal.aborted) return;
    this.#queue.push(message);
    this.#queuedBytes += message.length;
    while (this.#queuedBytes > MAX_QUEUED_BYTES) {
      this.#queuedBytes -= this.#queue.shift()!.length;
      this.#options.onDropped();
    }
    if (!this.#isSending) void this.#sendAll();
  }

  /** Drops all messages that the collector has not received. */
  stop(): void {
    this.#stop.abort();
  }

  async #sendAll(): Promise<void> {
    this.#isSending = true;
    while (this.#queue.length > 0 && !this.#stop.signal.aborted) {
      const batch = this.#take();
      const isRejected = (await this.#deliver(batch)) === 'rejected';
      if (isRejected && batch.length === 1) this.#options.onDropped();
      else if (isRejected)
        for (const message of batch) if ((await this.#deliver([message])) === 'rejected') this.#options.onDropped();
    }
    this.#isSending = false;
  }

  /** Removes and returns the queued messages that fit into one request. It always takes at least one message. */
  #take(): Uint8Array[] {
    let bytes = 0;
    let count = 0;
    for (const { length } of this.#queue) {
      if (count > 0 && bytes + length > MAX_REQUEST_BYTES) break;
      bytes += length;
      count++;
    }
    this.#queuedBytes -= bytes;
    return this.#queue.splice(0, count);
  }

  /** Repeats a request until the collector has accepted or rejected it, or the exporter stops. */
  async #deliver(batch: readonly Uint8Array[]): Promise<Outcome> {
    // In Protobuf, concatenated messages form one message that contains the resources of all of them.
    const body = Buffer.concat(batch);
    for (let failures = 0; ; failures++) {
      const outcome = await this.#post(body);
      if (outcome !== 'failed' || this.#stop.signal.aborted) return outcome;
      await sleep(this.#options.clock, backoffMs(BACKOFF, failures), this.#stop.signal);
      if (this.#stop.signal.aborted) return outcome;
    }
  }

  async #post(body: Buffer<ArrayBuffer>): Promise<Outcome> {
    const signal = AbortSignal.any([this.#stop.signal, AbortSignal.timeout(TIMEOUT_MS)]);
    try {
      const response = await fetch(this.#address, { method: 'POST', headers: this.#headers, body, signal });
      const text = await response.text();
      if (response.ok) return 'sent';
      this.#warn(`status ${response.status} ${text.slice(0, 200)}`.trimEnd());
      return RETRIABLE.has(response.status) ? 'failed' : 'rejected';
    } catch (error) {
      const { message, cause } = error as Error;
      this.#warn(String(cause ?? message));
      return 'failed';
    }
  }

  #warn(reason: string): void {
    const { clock, logger, what } = this.#options;
    const nowMs = clock.monotonicMs();
    if (this.#stop.signal.aborted || nowMs - this.#warnedMs < WARNING_INTERVAL_MS) return;
    this.#warnedMs = nowMs;
    logger.warn({ url: this.#address, reason }, `cannot export ${what}`);
  }
}
