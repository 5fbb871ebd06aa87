/**
 * Decides which batches are sent when and to which broker, and what each response means for its batches.
 *
 * This class does no I/O, and gets the time as an argument. The caller calls `step` after every change, and again at
 * `wakeAtMs`. It sends the requests that `step` returns. Batches that were written or have failed appear in `settled`.
 * Source: org.apache.kafka.clients.producer.internals.Sender, RecordAccumulator.
 */
import { ExponentialBackoff, type KafkaError, type Random, TransportError } from '@skarab/base';
import type { ClusterMetadata } from '@skarab/connections';
import { ApiError, type PartitionProduceResponse, type ProduceResponse } from '@skarab/protocol';
import { type ClientError, clientError } from '../../client-error.ts';
import type { PartitionQueue } from './partition-queue.ts';
import {
  buildProduceRequest,
  type PartitionBatch,
  type ProduceMessage,
  responsesByPartition,
  type SentBatch,
} from './produce-messages.ts';
import { isStaleLeader, outcomeOf } from './produce-outcome.ts';
import type { ProducerBatch } from './producer-batch.ts';
import { NO_IDENTITY, type ProducerIdentity } from './producer-identity.ts';

export interface SenderSettings {
  /** The `acks` of requests, with -1 for all in-sync replicas. */
  readonly acks: number;
  readonly isIdempotent: boolean;
  readonly transactionalId: string | undefined;
  /** How long an incomplete batch waits for more records. */
  readonly lingerMs: number;
  /** Whether incomplete batches are sent immediately when their broker has no requests in flight. */
  readonly isEager: boolean;
  readonly deliveryTimeoutMs: number;
  readonly requestTimeoutMs: number;
  readonly retries: number;
  readonly maxRequestSize: number;
  readonly maxInFlightRequests: number;
  readonly retryBackoffMs: number;
  readonly retryBackoffMaxMs: number;
}

/** A request to send. */
export interface ProduceCall {
  readonly nodeId: number;
  readonly batches: readonly SentBatch[];
  /** Returns the request. Compresses the batches that are not compressed yet. */
  readonly build: () => ProduceMessage;
}

/** A batch that has succeeded or failed, together with its result. */
export interface SettledBatch extends PartitionBatch {
  /** Why the batch has failed, or undefined if its records have been written. */
  readonly error: ClientError | undefined;
  /** The error messages for individual records, keyed by the record's index in the batch. */
  readonly recordErrors: ReadonlyMap<number, string>;
  readonly baseOffset: number;
  readonly logAppendTimeMs: number;
  readonly logStartOffset: number;
}

export interface Step {
  readonly calls: readonly ProduceCall[];
  /** When to call `step` again, or Infinity if only an event can cause more work. */
  readonly wakeAtMs: number;
  /** Whether more batches are ready, so that another call of `step` could send them immediately. */
  readonly hasMore: boolean;
  /** Whether batches are waiting because their partition's leader is unknown. */
  readonly needsMetadata: boolean;
  /** Whether batches are waiting for a producer ID. */
  readonly needsIdentity: boolean;
}

/** Decides whether a partition may be written to now. */
export type WriteGate = (topic: string, partition: number) => boolean;

interface Broker {
  readonly nodeId: number;
  /** The batches that the broker could receive now. Only used during a step. */
  ready: SentBatch[];
  /** Whether one of the ready batches must be sent now. */
  isDue: boolean;
  requestsInFlight: number;
  throttledUntilMs: number;
}

const NO_ERRORS: ReadonlyMap<number, string> = new Map();

export class Sender {
  /** The producer ID and epoch. Undefined while an idempotent producer has no ID. */
  identity: ProducerIdentity | undefined;
  /** Why the last request for a producer ID has failed. */
  identityError: KafkaError | undefined;
  /** While true, incomplete batches are sent immediately. */
  isFlushing = false;
  /**
   * Whether the producer uses transactions of version 2 (KIP-890). Transactions of version 1 cannot use the newest
   * versions of Produce.
   */
  usesTransactionV2 = true;
  gate: WriteGate = () => true;
  /** The batches that have succeeded or failed. The producer notifies their callers and removes them from this list. */
  readonly settled: SettledBatch[] = [];
  readonly #settings: SenderSettings;
  readonly #metadata: ClusterMetadata;
  readonly #backoff: ExponentialBackoff;
  /** The partitions that have batches. */
  readonly #active = new Set<PartitionQueue>();
  readonly #brokers = new Map<number, Broker>();
  /** This field and the next two collect the results of the current step. */
  #wakeAtMs = Number.POSITIVE_INFINITY;
  #needsMetadata = false;
  #hasMore = false;

  constructor(settings: SenderSettings, metadata: ClusterMetadata, random: Random) {
    this.#settings = settings;
    this.#metadata = metadata;
    const { retryBackoffMs: initialMs, retryBackoffMaxMs: maxMs } = settings;
    this.#backoff = new ExponentialBackoff({ initialMs, maxMs }, random);
    if (!settings.isIdempotent) this.identity = NO_IDENTITY;
  }

  /** True if all batches have succeeded or failed. */
  get isIdle(): boolean {
    return this.#active.size === 0;
  }

  /** Returns whether the callers of all batches up to this `order` have been notified. */
  isSettledUpTo(order: number): boolean {
    for (const { oldest } of this.#active) if (oldest !== undefined && oldest.order <= order) return false;
    return true;
  }

  /** Call this after a batch was added to a partition. */
  activate(queue: PartitionQueue): void {
    this.#active.add(queue);
  }

  /**
   * Code path: client-produce, step 6 — expires overdue batches, and groups the batches that are due into one request
   * per leader.
   */
  step(nowMs: number): Step {
    this.#wakeAtMs = Number.POSITIVE_INFINITY;
    this.#needsMetadata = false;
    this.#hasMore = false;
    for (const queue of this.#active) {
      this.#expire(queue, nowMs);
      if (queue.size === 0) this.#active.delete(queue);
      else this.#consider(queue, nowMs);
    }
    const calls: ProduceCall[] = [];
    for (const broker of this.#brokers.values()) {
      if (broker.isDue) calls.push(this.#begin(broker));
      broker.ready = [];
      broker.isDue = false;
    }
    const needsIdentity = this.identity === undefined && this.#active.size > 0;
    const hasMore = this.#hasMore;
    return { calls, wakeAtMs: this.#wakeAtMs, hasMore, needsMetadata: this.#needsMetadata, needsIdentity };
  }

  onResponse(call: ProduceCall, response: ProduceResponse, nowMs: number): void {
    const broker = this.#endRequest(call);
    if (response.throttleTimeMs > 0) broker.throttledUntilMs = nowMs + response.throttleTimeMs;
    const results = responsesByPartition(response);

    for (const sent of call.batches) {
      const { topic, partition } = sent.queue;
      const result = results(topic, sent.leader.topicId, partition);
      if (result === undefined) {
        this.#retry(
          sent,
          new TransportError('BAD_RESPONSE', 'the response lacks a partition', { retriable: true }),
          nowMs,
        );
        continue;
      }

      if (isStaleLeader(result.errorCode)) {
        this.#metadata.markStale(sent.leader);
        this.#metadata.applyLeader(topic, partition, result.currentLeader, response.nodeEndpoints);
      }

      this.#onResult(sent, result, nowMs);
    }
  }

  /** Handles a request that failed without a response. Its batches may or may not have been written. */
  onFailure(call: ProduceCall, error: KafkaError, nowMs: number): void {
    this.#endRequest(call);
    for (const sent of call.batches) {
      // On a retry, even an error such as failed authentication does not prove that the batch was not written: an
      // earlier response may have been lost.
      if (error.retriable || sent.batch.attempts > 1) this.#retry(sent, error, nowMs);
      else this.#fail(sent, error);
    }
  }

  /** Settles the batches of a request with acks=0, once the request has left this process. */
  onPosted(call: ProduceCall): void {
    this.#endRequest(call);
    for (const sent of call.batches) this.#settle(sent);
  }

  /** Fails records that were rejected before they were added to a partition's queue, and notifies their callers. */
  reject(rejected: PartitionBatch, error: KafkaError): void {
    this.#notify(rejected, error);
  }

  /**
   * Fails all batches. Batches in flight stay in their queues until the response, because they hold sequence numbers.
   */
  failAll(error: KafkaError): void {
    for (const queue of this.#active) for (const batch of queue.all()) this.#giveUp({ queue, batch }, error);
  }

  /** Fails the batches that were never sent. */
  failUnsent(error: KafkaError): void {
    for (const queue of this.#active)
      for (const batch of queue.all()) if (batch.attempts === 0) this.#giveUp({ queue, batch }, error);
  }

  /** Checks whether the next batch of a partition is ready to be sent, and whether it is due. */
  #consider(queue: PartitionQueue, nowMs: number): void {
    const { oldest } = queue;
    if (oldest !== undefined) this.#wakeAt(oldest.createdAtMs + this.#settings.deliveryTimeoutMs);
    if (queue.exhausts(this.identity)) this.identity = undefined;
    const batch = this.identity && queue.next(this.identity);
    if (batch === undefined || !this.gate(queue.topic, queue.partition)) return;

    const leader = this.#metadata.leaderOf(queue.topic, queue.partition);
    if (leader === undefined) {
      this.#needsMetadata = true;
      return;
    }

    if (queue.awaitsFirst(leader.topicId, nowMs)) return;
    const broker = this.#brokerOf(leader.nodeId);
    if (broker.requestsInFlight >= this.#settings.maxInFlightRequests) return;

    // Skip the retry backoff if the partition has a new leader.
    const earliestMs = Math.max(broker.throttledUntilMs, batch.leader === leader ? batch.retryAtMs : 0);
    const dueAtMs = Math.max(earliestMs, this.#dueAtMs(queue, batch, broker));
    if (dueAtMs > nowMs) this.#wakeAt(dueAtMs);
    else broker.isDue = true;
    if (earliestMs <= nowMs) broker.ready.push({ queue, batch, leader });
  }

  #dueAtMs(queue: PartitionQueue, batch: ProducerBatch, { requestsInFlight }: Broker): number {
    const { isEager, lingerMs } = this.#settings;
    const isDue = batch.attempts > 0 || this.isFlushing || queue.hasFullBatch || (isEager && requestsInFlight === 0);
    return isDue ? 0 : batch.createdAtMs + lingerMs;
  }

  #wakeAt(atMs: number): void {
    if (atMs < this.#wakeAtMs) this.#wakeAtMs = atMs;
  }

  #brokerOf(nodeId: number): Broker {
    let broker = this.#brokers.get(nodeId);
    if (broker === undefined) {
      broker = { nodeId, ready: [], isDue: false, requestsInFlight: 0, throttledUntilMs: 0 };
      this.#brokers.set(nodeId, broker);
    }
    return broker;
  }

  /** Creates a Produce call for the broker, with as many ready batches as fit into one request. */
  #begin(broker: Broker): ProduceCall {
    const { maxRequestSize } = this.#settings;
    const batches: SentBatch[] = [];
    let size = 0;
    for (const sent of broker.ready) {
      size += sent.batch.sizeInBytes;
      if (batches.length > 0 && size > maxRequestSize) break;
      const { queue, batch, leader } = sent;
      queue.begin(batch, this.identity!);
      batch.leader = leader;
      batches.push(sent);
      this.#hasMore ||= queue.next(this.identity!) !== undefined;
    }
    if (batches.length < broker.ready.length) this.#onRequestFull(batches);
    broker.requestsInFlight++;
    const { usesTransactionV2 } = this;
    const build = (): ProduceMessage => buildProduceRequest(batches, this.#settings, usesTransactionV2);
    return { nodeId: broker.nodeId, batches, build };
  }

  /**
   * Moves the partitions in a full request to the end of the send order, so that the other partitions are not starved.
   */
  #onRequestFull(batches: readonly SentBatch[]): void {
    this.#hasMore = true;
    for (const { queue } of batches) {
      this.#active.delete(queue);
      this.#active.add(queue);
    }
  }

  #endRequest({ nodeId, batches }: ProduceCall): Broker {
    const broker = this.#brokerOf(nodeId);
    broker.requestsInFlight--;
    for (const { batch } of batches) batch.isInFlight = false;
    return broker;
  }

  /**
   * Code path: client-produce, step 9 — settles, retries, splits or fails the batch, depending on the error code of its
   * partition.
   */
  #onResult(sent: SentBatch, result: PartitionProduceResponse, nowMs: number): void {
    const { queue, batch } = sent;
    const { errorCode, errorMessage, recordErrors } = result;
    const outcome = outcomeOf(errorCode, {
      recordCount: batch.recordCount,
      isOldest: queue.isOldest(batch),
      isIdempotent: this.#settings.isIdempotent,
      isTransactional: this.#settings.transactionalId !== undefined,
      isForgotten: queue.lastOffset < Number(result.logStartOffset),
    });
    if (outcome === 'written') {
      queue.onAcknowledged(sent.leader.topicId, nowMs);
      this.#settle(sent, result);
      return;
    }

    const error = new ApiError(errorCode, errorMessage);
    if (outcome === 'failed') {
      this.#onRefused(sent, error, recordErrors);
    } else if (outcome === 'split' && !batch.isSettled) {
      const halves = batch.split();
      if (halves === undefined) this.#fail(sent, error);
      else queue.replace(batch, halves);
    } else {
      if (outcome === 'restart') queue.restart();
      this.#retry(sent, error, nowMs);
    }
  }

  /**
   * Fails a rejected batch. If the broker names the invalid records, only those fail, and the remaining records are
   * sent again, because they belong to other callers.
   */
  #onRefused(sent: SentBatch, error: KafkaError, recordErrors: PartitionProduceResponse['recordErrors']): void {
    const { queue, batch } = sent;
    // Don't split a retried batch, because an earlier attempt may have written it. Don't split a transactional batch
    // either, because it must fail as a whole.
    const isDivisible = batch.attempts === 1 && !batch.isSettled && this.#settings.transactionalId === undefined;
    const texts = new Map(recordErrors.map((one) => [one.batchIndex, one.batchIndexErrorMessage ?? error.message]));
    const reasons = new Map(batch.deliveries.map((delivery) => [delivery, texts.get(delivery.index)]));
    const parts = isDivisible && texts.size > 0 ? batch.without([...texts.keys()]) : undefined;
    if (parts === undefined) {
      this.#fail(sent, error, texts);
      return;
    }
    const [kept, refused] = parts;
    queue.replace(batch, [kept]);
    const moved = refused.deliveries.map(
      (delivery) => [delivery.index, reasons.get(delivery) ?? error.message] as const,
    );
    this.#notify({ queue, batch: refused }, error, new Map(moved));
  }

  #retry(sent: SentBatch, error: KafkaError, nowMs: number): void {
    const { batch } = sent;
    batch.lastError = error;
    if (batch.isSettled || batch.attempts > this.#settings.retries) this.#fail(sent, error);
    else batch.retryAtMs = nowMs + this.#backoff.delayMs(batch.attempts - 1);
  }

  /** Notifies the callers of batches that have taken too long. */
  #expire(queue: PartitionQueue, nowMs: number): void {
    const { deliveryTimeoutMs } = this.#settings;
    for (const batch of queue.overdue(deliveryTimeoutMs, nowMs)) {
      const { attempts, lastError: cause = this.identity === undefined ? this.identityError : undefined } = batch;
      const reason = cause === undefined ? '' : `; the last failure: ${cause.message}`;
      const text = `not acknowledged within ${deliveryTimeoutMs} ms (deliveryTimeoutMs), ${attempts} attempts${reason}`;
      this.#giveUp({ queue, batch }, new TransportError('TIMEOUT', text, { retriable: true, cause }));
    }
  }

  /**
   * Fails the batch and notifies its callers. A batch in flight stays in its queue until the response shows whether the
   * broker has written it.
   */
  #giveUp(sent: PartitionBatch, error: KafkaError): void {
    if (sent.batch.isInFlight) this.#notify(sent, error);
    else this.#fail(sent, error);
  }

  #fail(sent: PartitionBatch, error: KafkaError, recordErrors = NO_ERRORS): void {
    sent.queue.remove(sent.batch);
    this.#notify(sent, error, recordErrors);
  }

  #settle(sent: SentBatch, result?: PartitionProduceResponse): void {
    const { queue, batch } = sent;
    queue.remove(batch);
    const baseOffset = result === undefined ? -1 : Number(result.baseOffset);
    if (baseOffset >= 0) queue.lastOffset = baseOffset + batch.recordCount - 1;
    this.#notify(sent, undefined, NO_ERRORS, result);
  }

  #notify(
    { queue, batch }: PartitionBatch,
    cause: KafkaError | undefined,
    recordErrors: ReadonlyMap<number, string> = NO_ERRORS,
    result?: PartitionProduceResponse,
  ): void {
    if (batch.isSettled) return;
    batch.isSettled = true;
    const error = cause && clientError(`cannot write to ${placeOf(queue)}`, cause);
    this.settled.push({
      queue,
      batch,
      error,
      recordErrors,
      baseOffset: Number(result?.baseOffset ?? -1),
      logAppendTimeMs: Number(result?.logAppendTimeMs ?? -1),
      logStartOffset: Number(result?.logStartOffset ?? -1),
    });
  }
}

function placeOf({ topic, partition }: PartitionQueue): string {
  return partition < 0 ? topic : `${topic}-${partition}`;
}
