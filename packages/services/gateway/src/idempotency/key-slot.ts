/**
 * Produces the records of a request that has an idempotency key. The request's result is stored in the same transaction
 * as its records.
 *
 * A client that gets no response retries, perhaps at another gateway node. The first attempt may still be running then.
 * Checking for the key is not enough, because both nodes could find nothing and both produce.
 *
 * So each key hashes to a slot. A slot is one partition of the key log, with a transactional ID that all nodes share.
 * For example, a key belongs to slot 3:
 *
 * 1. Node A stalls with its transaction open. The client retries at node B.
 * 2. B takes the slot over by initializing the transactional ID `_skarab_idempotency_keys-3`. This fences A.
 * 3. B reads partition 3 to its end.
 * 4. If A's transaction was committed, B finds the result and returns the original offsets. If it was aborted, B
 *    produces the records.
 *
 * In both cases, consumers with `read_committed` see the records once.
 */
import { backoffMs, type Clock, type Random, sleep } from '@skarab/base';
import type { Kafka, OpenTransaction, Producer } from '@skarab/client';
import { HttpError } from '@skarab/http';
import type { RecordToWrite, WrittenRecord } from '../records/record-to-write.ts';
import { KEY_TOPIC, type KeyLog, type KeyResult } from './key-log.ts';

export interface KeyedRequest {
  /** A hash of the caller's principal, the topic and the client's idempotency key. */
  readonly key: string;
  /** A hash of everything that the request writes. */
  readonly request: string;
  /** A hash of the caller's principal, by which keys are counted per caller. */
  readonly owner: string;
  readonly topic: string;
  readonly records: readonly RecordToWrite[];
}

export interface KeyedResponse {
  readonly records: readonly WrittenRecord[];
  /** True if the request is a retry, whose records were produced earlier. */
  readonly isRepeated: boolean;
}

/**
 * Thrown if another node has taken the slot over, or a broker has not responded. A retry is safe: if the records were
 * committed, the key log has their result.
 */
export class SlotInterruption extends Error {
  override readonly name = 'SlotInterruption';
}

interface PendingRequest extends KeyedRequest {
  readonly resolve: (response: KeyedResponse) => void;
  readonly reject: (error: unknown) => void;
  /**
   * True if the request must be retried in a transaction of its own, because it was part of a shared transaction that
   * failed.
   */
  needsOwnTransaction: boolean;
}

type Bytes = string | Uint8Array;

const TRANSACTION_TIMEOUT_MS = 10_000;
const CLOSE_TIMEOUT_MS = 1000;
/** The maximum number of requests that share one transaction. */
const MAX_GROUP = 500;
const BACKOFF = { initialMs: 20, maxMs: 1000 };
/**
 * Errors that are not the fault of the records: they mean that another node has ended the transaction or taken the slot
 * over.
 */
const INTERRUPTIONS = new Set([
  'PRODUCER_FENCED',
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'INVALID_TXN_STATE',
  'UNKNOWN_PRODUCER_ID',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'STATE',
]);

/** The producer options that transactions require. They override the configured options. */
const NEEDED_FOR_TRANSACTIONS = {
  acks: 'all',
  idempotence: true,
  retries: 2 ** 31 - 1,
  maxInFlightRequests: 5,
} as const;

export interface KeySlotOptions {
  /** The cluster, with the configured producer options. */
  readonly producers: Kafka;
  /** The ID of this node, which is stored with each result. */
  readonly nodeId: string;
  readonly log: KeyLog;
  readonly partition: number;
  readonly clock: Clock;
  readonly random: Random;
}

export class KeySlot {
  readonly #producers: Kafka;
  readonly #nodeId: string;
  readonly #log: KeyLog;
  readonly #partition: number;
  readonly #clock: Clock;
  readonly #random: Random;
  #pending: PendingRequest[] = [];
  #producer: Producer<Bytes, Bytes> | undefined;
  #isRunning = false;
  #isClosed = false;

  constructor({ producers, nodeId, log, partition, clock, random }: KeySlotOptions) {
    this.#producers = producers;
    this.#nodeId = nodeId;
    this.#log = log;
    this.#partition = partition;
    this.#clock = clock;
    this.#random = random;
  }

  /**
   * Queues a request for the slot's next transaction.
   *
   * @throws SlotInterruption
   * @throws HttpError 422 if the key was used for a different request.
   * @throws ClientError if no record was produced.
   */
  write(request: KeyedRequest): Promise<KeyedResponse> {
    if (this.#isClosed) return Promise.reject(stopping());
    const { promise, resolve, reject } = Promise.withResolvers<KeyedResponse>();
    this.#pending.push({ ...request, resolve, reject, needsOwnTransaction: false });
    if (!this.#isRunning) void this.#run();
    return promise;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const { reject } of this.#pending.splice(0)) reject(stopping());
    await this.#release(CLOSE_TIMEOUT_MS);
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    let failures = 0;
    while (this.#pending.length > 0) {
      const group = this.#nextGroup();
      try {
        await this.#writeGroup(group);
        failures = 0;
      } catch (error) {
        await this.#release(0);
        this.#onFailed(group, error);
        await pauseAfterFencing(this.#clock, this.#random, failures++);
      }
    }
    this.#isRunning = false;
  }

  /** Takes the requests for the next transaction from the queue. They all have different keys. */
  #nextGroup(): PendingRequest[] {
    const group = new Map<string, PendingRequest>();
    const rest: PendingRequest[] = [];
    for (const one of this.#pending) {
      const isFull = group.size >= MAX_GROUP || group.values().next().value?.needsOwnTransaction === true;
      if (isFull || group.has(one.key) || (one.needsOwnTransaction && group.size > 0)) rest.push(one);
      else group.set(one.key, one);
    }
    this.#pending = rest;
    return [...group.values()];
  }

  async #writeGroup(group: readonly PendingRequest[]): Promise<void> {
    const unknown = group.filter((one) => !this.#respondIfKnown(one));
    if (unknown.length === 0) return;
    const transaction = await this.#begin();
    const fresh = unknown.filter((one) => !this.#respondIfKnown(one));
    const results = await Promise.all(fresh.map((one) => writeRecords(transaction, one)));
    const stored = fresh.map(({ key }, i) =>
      this.#log.buildResultRecord(this.#partition, key, results[i]!, this.#nodeId),
    );
    await Promise.all(stored.map((record) => transaction.send(record)));
    await transaction.commit();
    for (const [i, { key, resolve }] of fresh.entries()) {
      this.#log.add(this.#partition, key, results[i]!);
      resolve({ records: results[i]!.records, isRepeated: false });
    }
  }

  /**
   * Begins a transaction. Unless this node already owns the slot, it first takes the slot over, and reads the results
   * that other nodes have stored.
   */
  async #begin(): Promise<OpenTransaction<Bytes, Bytes>> {
    if (this.#producer !== undefined) return this.#producer.beginTransaction();
    this.#producer = this.#producers.producer<Bytes, Bytes>({
      transactionalId: `${KEY_TOPIC}-${this.#partition}`,
      ...NEEDED_FOR_TRANSACTIONS,
      transactionTimeoutMs: TRANSACTION_TIMEOUT_MS,
      deliveryTimeoutMs: TRANSACTION_TIMEOUT_MS,
      lingerMs: 0,
      maxBlockMs: TRANSACTION_TIMEOUT_MS,
      requestTimeoutMs: TRANSACTION_TIMEOUT_MS / 2,
    });
    const transaction = await this.#producer.beginTransaction();
    await this.#log.catchUp(this.#partition);
    return transaction;
  }

  #respondIfKnown({ key, request, resolve, reject }: PendingRequest): boolean {
    const known = this.#log.find(this.#partition, key);
    if (known === undefined) return false;
    if (known.request === request) resolve({ records: known.records, isRepeated: true });
    else reject(new HttpError(422, 'this Idempotency-Key belongs to another request; use a new one'));
    return true;
  }

  /**
   * Handles a failed transaction. Its requests are retried one by one, because the records of a single request may be
   * at fault. After a `SlotInterruption`, all of them are rejected instead.
   */
  #onFailed(group: readonly PendingRequest[], error: unknown): void {
    const { code = '', retriable = false } = error as { readonly code?: string; readonly retriable?: boolean };
    const isInterrupted = retriable || INTERRUPTIONS.has(code);
    if (!isInterrupted && group.length > 1 && !this.#isClosed) {
      this.#pending.unshift(...group.map((one) => Object.assign(one, { needsOwnTransaction: true })));
      return;
    }
    const reason = isInterrupted ? new SlotInterruption(String(error), { cause: error }) : error;
    for (const { reject } of group) reject(reason);
  }

  /**
   * Closes the producer, which aborts an open transaction if that is possible within `timeoutMs`. Otherwise, the slot's
   * next producer aborts the transaction.
   */
  async #release(timeoutMs: number): Promise<void> {
    const producer = this.#producer;
    this.#producer = undefined;
    await producer?.close({ timeoutMs }).catch(() => {});
  }
}

/**
 * Waits before a retry. The delay is random between 0 and the backoff, because nodes that need the same slot would
 * otherwise keep fencing each other.
 */
export function pauseAfterFencing(clock: Clock, random: Random, failures: number): Promise<void> {
  return sleep(clock, random.next() * backoffMs(BACKOFF, failures));
}

async function writeRecords(
  transaction: OpenTransaction<Bytes, Bytes>,
  { topic, request, owner, records }: KeyedRequest,
): Promise<KeyResult> {
  const written = await Promise.all(records.map((record) => transaction.send({ ...record, topic })));
  return {
    request,
    owner,
    records: written.map(({ partition, offset, timestamp }) => ({ partition, offset, timestamp })),
  };
}

function stopping(): HttpError {
  return new HttpError(503, 'the gateway is stopping');
}
