/**
 * Measures the batches of a producer.
 *
 * Source: org.apache.kafka.clients.producer.internals.Sender.SenderMetrics, for the names and what they count.
 */
import type { Counter, Summary } from '@skarab/telemetry';
import type { ClientContext } from '../cluster/client-context.ts';
import type { ProduceCall, SettledBatch } from '../core/producer/sender.ts';
import { batchSettled } from './client-events.ts';

export class ProducerTelemetry {
  readonly #clientId: string;
  readonly #sent: Counter;
  readonly #retried: Counter;
  readonly #failed: Counter;
  readonly #queueTimeMs: Summary;
  readonly #batchSize: Summary;
  readonly #throttleTimeMs: Summary;

  /** `bufferedBytes` returns the memory taken by records that have been neither acknowledged nor failed. */
  constructor({ metrics, settings }: ClientContext, bufferMemory: number, bufferedBytes: () => number) {
    this.#clientId = settings.clientId;
    this.#sent = metrics.counter('record.send');
    this.#retried = metrics.counter('record.retry');
    this.#failed = metrics.counter('record.error');
    this.#queueTimeMs = metrics.distribution('record.queue.time');
    this.#batchSize = metrics.distribution('batch.size');
    this.#throttleTimeMs = metrics.distribution('produce.throttle.time');
    metrics.gauge('buffer.total.bytes', () => bufferMemory);
    metrics.gauge('buffer.available.bytes', () => Math.max(0, bufferMemory - bufferedBytes()));
  }

  onSending({ batches }: ProduceCall, nowMs: number): void {
    for (const { batch } of batches) {
      this.#sent.add(batch.recordCount);
      this.#batchSize.observe(batch.sizeInBytes);
      if (batch.attempts > 1) this.#retried.add(batch.recordCount);
      else this.#queueTimeMs.observe(nowMs - batch.createdAtMs);
    }
  }

  onResponse(throttleTimeMs: number): void {
    this.#throttleTimeMs.observe(throttleTimeMs);
  }

  onSettled({ queue, batch, error, baseOffset: offset }: SettledBatch): void {
    const { topic, partition } = queue;
    const { recordCount, sizeInBytes, attempts } = batch;
    if (error !== undefined) this.#failed.add(recordCount);
    if (!batchSettled.hasSubscribers) return;
    const clientId = this.#clientId;
    batchSettled.publish({ clientId, topic, partition, offset, recordCount, sizeInBytes, attempts, error });
  }
}
