/**
 * Sends the records of a topic to a URL, at least once and in order within each partition.
 *
 * All nodes of a gateway are members of the same consumer group, so one node sends each record. An undeliverable record delays the later records of its
 * partition until it is moved to the dead-letter topic.
 */
import type { Clock, Logger } from '@skarab/base';
import type { Consumer, ConsumerBatch, ConsumerRecord, Kafka, Producer } from '@skarab/client';
import { recordToEvent } from '../records/cloud-event.ts';
import type { StreamRecords } from '../records/stream-record.ts';
import { type Delivery, WebhookEndpoint } from './webhook-endpoint.ts';
import type { OutgoingWebhook } from './webhook-options.ts';
import { standardHeaders } from './webhook-signatures.ts';

export interface OutgoingWebhookOptions {
  readonly name: string;
  readonly webhook: OutgoingWebhook;
  readonly kafka: Kafka;
  readonly records: StreamRecords;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How many partitions one node delivers concurrently. */
const PARALLEL = 8;
const DAY_MS = 86_400_000;
const FIRST_RETRY_MS = 1000;
const MAX_RETRY_MS = 300_000;
/** A record goes to the dead-letter topic after the endpoint has refused it this many times. */
const MAX_REFUSALS = 5;
/** How often a record that waits for a retry checks whether its partition has moved to another node. */
const CHECK_MS = 1000;
const RESTART_MS = 5000;
const TYPES = { json: 'application/json', cloudevents: 'application/cloudevents+json' };

export class OutgoingWebhookSender {
  readonly #options: OutgoingWebhookOptions;
  readonly #endpoint: WebhookEndpoint;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>;
  #deadLetters: Producer<Uint8Array, Uint8Array> | undefined;

  constructor(options: OutgoingWebhookOptions) {
    const { url, allowPrivateNetworks = false } = options.webhook;
    this.#options = options;
    this.#endpoint = new WebhookEndpoint({ url, allowPrivateNetworks, maxConnections: PARALLEL });
    this.#running = this.#run();
  }

  /** Stops sending. Records in flight are sent again by another node, or after the next start. */
  async close(): Promise<void> {
    this.#stop.abort();
    await this.#running;
    this.#endpoint.close();
    await this.#deadLetters?.close().catch(() => {});
  }

  async #run(): Promise<void> {
    const { name, webhook, kafka, logger } = this.#options;
    const { signal } = this.#stop;
    while (!signal.aborted) {
      const consumer = kafka.consumer({
        groupId: `webhook-${name}`,
        topics: webhook.topic,
        signal,
        allowAutoTopicCreation: false,
        autoOffsetReset: webhook.from ?? 'latest',
        isolationLevel: 'read_committed' as const,
      });
      try {
        await Promise.all(Array.from({ length: PARALLEL }, () => this.#sendBatches(consumer)));
      } catch (error) {
        logger.error({ webhook: name, error: String(error) }, 'webhook failed, starting it again');
        await this.#pause(RESTART_MS);
      } finally {
        // A failed close does no harm, because records whose offsets were not committed are sent again.
        await consumer.close().catch(() => {});
      }
    }
  }

  async #sendBatches(consumer: Consumer): Promise<void> {
    for await (const batch of consumer.batches())
      for (const record of batch) {
        const isDelivered = await this.#deliver(batch, record);
        if (this.#stop.signal.aborted && !isDelivered) return;
        if (!isDelivered) break;
        batch.markDone(record.offset);
      }
  }

  /** Retries until the record is delivered or dead-lettered. Returns false if the partition has moved to another node, or the sender is closing. */
  async #deliver(batch: ConsumerBatch, record: ConsumerRecord): Promise<boolean> {
    const { name, webhook, clock, logger } = this.#options;
    const { retryMs = DAY_MS, format = 'json' } = webhook;
    const id = `${record.topic}-${record.partition}-${record.offset}`;
    const body = await this.#render(record, format);
    const endMs = clock.monotonicMs() + retryMs;
    let refusals = 0;
    for (let attempt = 0; batch.isCurrent; attempt++) {
      const headers = { 'content-type': TYPES[format], ...standardHeaders(id, body, webhook.secret, clock.nowMs()) };
      const delivery = await this.#endpoint.send(headers, body, this.#stop.signal);
      if (delivery.isDelivered) return true;
      if (this.#stop.signal.aborted) return false;
      if (delivery.isRefused) refusals++;
      logger.warn({ webhook: name, record: id, attempt, reason: delivery.reason }, 'cannot deliver a record');
      if (refusals >= MAX_REFUSALS || clock.monotonicMs() >= endMs) {
        await this.#bury(record, delivery.reason);
        return true;
      }
      await this.#wait(batch, retryDelayMs(attempt, delivery));
    }
    return false;
  }

  async #render(record: ConsumerRecord, format: 'json' | 'cloudevents'): Promise<string> {
    const { json, decoded } = await this.#options.records.read(record);
    return format === 'json' ? json : recordToEvent(record, `/topics/${record.topic}`, decoded);
  }

  /** Waits for `delayMs`, or until the partition goes to another node. */
  async #wait(batch: ConsumerBatch, delayMs: number): Promise<void> {
    const { clock } = this.#options;
    const endMs = clock.monotonicMs() + delayMs;
    for (let leftMs = delayMs; leftMs > 0 && batch.isCurrent; leftMs = endMs - clock.monotonicMs()) {
      batch.keepAlive();
      await this.#pause(Math.min(leftMs, CHECK_MS));
    }
  }

  async #bury(record: ConsumerRecord, reason: string): Promise<void> {
    const { name, webhook, kafka, logger } = this.#options;
    const topic = webhook.deadLetterTopic ?? `${name}-dead-letters`;
    if (this.#deadLetters === undefined) {
      await using admin = kafka.admin();
      await admin.ensureTopic({ name: topic, partitions: 1 });
      // Another partition may have created it meanwhile.
      this.#deadLetters ??= kafka.producer();
    }
    const { keyBytes: key, valueBytes: value, timestamp } = record;
    const own = [
      ['webhook-error', reason],
      ['webhook-record', `${record.topic}-${record.partition}-${record.offset}`],
    ] as const;
    const headers = [...record.headers.map((header) => [header.key, header.value] as const), ...own];
    await this.#deadLetters.send({ topic, key, value, timestamp, headers });
    logger.error({ webhook: name, topic, reason }, 'record written to the dead letters');
  }

  #pause(delayMs: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = this.#options.clock.after(delayMs, resolve);
    const { signal } = this.#stop;
    if (signal.aborted) resolve();
    const onAbort = (): void => {
      timer.cancel();
      resolve();
    };
    signal.addEventListener('abort', onAbort, { once: true });
    return promise.finally(() => signal.removeEventListener('abort', onAbort));
  }
}

/** Exponential backoff with jitter, so that many records are not retried at once. A longer Retry-After is honoured up to `MAX_RETRY_MS`. */
function retryDelayMs(attempt: number, delivery: Delivery): number {
  const delayMs = Math.min(FIRST_RETRY_MS * 2 ** attempt, MAX_RETRY_MS);
  const wantedMs = delivery.isDelivered ? 0 : Math.min(delivery.retryAfterMs ?? 0, MAX_RETRY_MS);
  return Math.max(delayMs * (0.5 + Math.random() / 2), wantedMs);
}
