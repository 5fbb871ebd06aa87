/**
 * Collects spans and exports them together, at least once a second.
 */
import type { Clock, Logger, Random, Timer } from '@skarab/base';
import { type Attributes, encodeSpans, type Span } from '../otlp.ts';
import { OtlpExporter } from './otlp-exporter.ts';

/** Where the spans of a process go. */
export interface TraceSettings {
  /** The collector's address for traces, such as `http://localhost:4318/v1/traces`. */
  readonly url: URL;
  /** HTTP headers for the collector. */
  readonly headers: Readonly<Record<string, string>>;
  /** Attributes of this process, such as `service.name`. */
  readonly resource: Attributes;
}

interface SpanQueueOptions extends TraceSettings {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const SCOPE = 'skarab';
const MAX_SPANS = 512;
const MAX_DELAY_MS = 1000;
const SPAN_ID_BYTES = 8;

export class SpanQueue {
  readonly #options: SpanQueueOptions;
  readonly #exporter: OtlpExporter;
  #spans: Span[] = [];
  #timer: Timer | undefined;

  constructor(options: SpanQueueOptions) {
    const { url, headers, clock, logger } = options;
    this.#options = options;
    this.#exporter = new OtlpExporter({ url, headers, clock, logger, what: 'spans', onDropped: () => {} });
  }

  /** Queues a span for export, and generates a span ID if it has none. */
  add({ spanId = this.#newId(), ...span }: Omit<Span, 'spanId'> & Partial<Pick<Span, 'spanId'>>): void {
    this.#spans.push({ spanId, ...span });
    if (this.#spans.length >= MAX_SPANS) this.#flush();
    else this.#timer ??= this.#options.clock.after(MAX_DELAY_MS, () => this.#flush());
  }

  /** Drops all spans that the collector has not received. */
  stop(): void {
    this.#timer?.cancel();
    this.#exporter.stop();
  }

  #newId(): string {
    return Buffer.from(this.#options.random.bytes(SPAN_ID_BYTES)).toString('hex');
  }

  #flush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#exporter.add(encodeSpans(this.#options.resource, SCOPE, this.#spans));
    this.#spans = [];
  }
}
