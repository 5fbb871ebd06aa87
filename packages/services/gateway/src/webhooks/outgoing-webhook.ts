/**
 * Sends the records of a topic to a URL, at least once and in order within each partition.
 *
 * All nodes of a gateway are members of the same consumer group, so one node sends each record. An undeliverable record
 * delays the later records of its partition until it is moved to the dead-letter topic.
 */

import { backoffMs, type Clock, type Logger, type Random, sleep } from '@skarab/base';
import type { Consumer, ConsumerBatch, ConsumerRecord, Kafka, Producer } from '@skarab/client';
import { resolveSettings, type SettingsOf } from '@skarab/config/settings';
import type { Counter, MetricsRegistry } from '@skarab/telemetry';
import { recordToEvent } from '../records/cloud-event.ts';
import type { StreamRecords } from '../records/stream-record.ts';
import { type Delivery, WebhookEndpoint } from './webhook-endpoint.ts';
import type { OutgoingWebhook } from './webhook-options.ts';
import { outgoingSettings } from './webhook-settings.ts';
import { standardHeaders } from './webhook-signatures.ts';

export interface OutgoingWebhookOptions {
  readonly name: string;
  readonly webhook: OutgoingWebhook;
  readonly kafka: Kafka;
  readonly records: StreamRecords;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: MetricsRegistry;
}

/** How many partitions one node delivers concurrently. */
const PARALLEL = 8;
const RETRY = { initialMs: 1000, maxMs: 300_000 };
/** A record goes to the dead letter queue (DLQ) after the endpoint has rejected it this many times. */
const MAX_REJECTIONS = 5;
/**
 * The interval at which the sender checks whether a partition has moved to another node, while one of its records waits
 * for a retry.
 */
const CHECK_MS = 1000;
const RESTART_MS = 5000;
const TYPES = { json: 'application/json', cloudevents: 'application/cloudevents+json' };

export class OutgoingWebhookSender {
  readonly #options: OutgoingWebhookOptions;
  readonly #settings: SettingsOf<typeof outgoingSettings>;
  readonly #endpoint: WebhookEndpoint;
  readonly #counters: Readonly<Record<'delivered' | 'failed' | 'deadLettered', Counter>>;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>;
  #deadLetters: Producer<Uint8Array, Uint8Array> | undefined;

  constructor(options: OutgoingWebhookOptions) {
    const { url } = options.webhook;
    this.#options = options;
    this.#settings = resolveSettings(outgoingSettings, options.webhook);
    const { allowPrivateNetworks } = this.#settings;
    this.#endpoint = new WebhookEndpoint({ url, allowPrivateNetworks, maxConnections: PARALLEL });
    const count = (name: string, help: string): Counter =>
      options.metrics.counter(`gateway_webhook_${name}_total`, help, { webhook: options.name });
    this.#counters = {
      delivered: count('deliveries', 'Records that the endpoint has accepted'),
      failed: count('failures', 'Failed attempts to deliver a record'),
      deadLettered: count('dead_letters', 'Records that were sent to the dead letter queue'),
    };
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
        autoOffsetReset: this.#settings.from,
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

  /**
   * Retries until the record is delivered or dead-lettered. Returns false if the partition has moved to another node,
   * or the sender is closing.
   */
  async #deliver(batch: ConsumerBatch, record: ConsumerRecord): Promise<boolean> {
    const { name, webhook, clock, random, logger } = this.#options;
    const { retryMs, format } = this.#settings;
    const id = `${record.topic}-${record.partition}-${record.offset}`;
    const body = await this.#render(record, format);
    const endMs = clock.monotonicMs() + retryMs;
    let rejections = 0;

    for (let attempt = 0; batch.isCurrent; attempt++) {
      const headers = { 'content-type': TYPES[format], ...standardHeaders(id, body, webhook.secret, clock.nowMs()) };
      const delivery = await this.#endpoint.send(headers, body, this.#stop.signal);
      if (delivery.isDelivered) {
        this.#counters.delivered.add();
        return true;
      }

      if (this.#stop.signal.aborted) return false;
      this.#counters.failed.add();
      if (delivery.isRejected) rejections++;
      logger.warn({ webhook: name, record: id, attempt, reason: delivery.reason }, 'cannot deliver a record');
      if (rejections >= MAX_REJECTIONS || clock.monotonicMs() >= endMs) {
        await this.#sendToDlq(record, delivery.reason);
        return true;
      }

      await this.#wait(batch, retryDelayMs(attempt, delivery, random));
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

  async #sendToDlq(record: ConsumerRecord, reason: string): Promise<void> {
    const { name, webhook, kafka, logger } = this.#options;
    const topic = webhook.deadLetterTopic ?? `${name}-dead-letters`;
    if (this.#deadLetters === undefined) {
      await using admin = kafka.admin();
      await admin.ensureTopic({ name: topic, partitions: 1 });
      // A delivery for another partition may have created the producer in the meantime.
      this.#deadLetters ??= kafka.producer();
    }
    const { keyBytes: key, valueBytes: value, timestamp } = record;
    const own = [
      ['webhook-error', reason],
      ['webhook-record', `${record.topic}-${record.partition}-${record.offset}`],
    ] as const;
    const headers = [...record.headers.map((header) => [header.key, header.value] as const), ...own];
    await this.#deadLetters.send({ topic, key, value, timestamp, headers });
    this.#counters.deadLettered.add();
    logger.error({ webhook: name, topic, reason }, 'record written to the dead letter queue');
  }

  #pause(delayMs: number): Promise<void> {
    return sleep(this.#options.clock, delayMs, this.#stop.signal);
  }
}

/**
 * Returns the delay before a retry: exponential backoff with jitter, so that many records are not retried at once. A
 * longer Retry-After takes precedence, up to the maximum backoff.
 */
function retryDelayMs(attempt: number, delivery: Delivery, random: Random): number {
  const wantedMs = delivery.isDelivered ? 0 : Math.min(delivery.retryAfterMs ?? 0, RETRY.maxMs);
  return Math.max(backoffMs(RETRY, attempt) * (0.5 + random.next() / 2), wantedMs);
}
