/**
 * An idempotent producer with acks=all for one partition. After an error, it finds the current leader and retries all
 * unacknowledged batches in order, with their old sequence numbers, as Kafka's producer does.
 *
 * The partition has no other producer, so that sequence numbers and offsets are equal, which the ledger checks.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@skarab/base';
import {
  ApiKey,
  ErrorCode,
  errorName,
  type InitProducerIdResponse,
  newInitProducerIdRequest,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  type ProduceResponse,
} from '@skarab/protocol';
import type { ClusterWatch } from '../../../harness/cluster/cluster-watch.ts';
import { ConnectionClosed, RawClient, ResponseTimeout } from '../../../harness/raw-client/raw-client.ts';
import type { PartitionLedger, SentBatch } from '../ledger.ts';
import { fetchPartition } from '../verify.ts';
import { Violation } from './violation.ts';
import type { Acknowledged, LoadControl } from './writer.ts';

export interface ProducerOptions {
  readonly watch: ClusterWatch;
  readonly random: Random;
  readonly onAcknowledged: (records: Acknowledged) => void;
  readonly onError: (name: string) => void;
}

const PRODUCE_VERSION = 12;
const IN_FLIGHT = 4;
const MAX_BATCH_RECORDS = 10;
const PRODUCE_TIMEOUT_MS = 1500;
const REQUEST_TIMEOUT_MS = 2000;
const PAUSE_BETWEEN_BATCHES_MS = 4;
/**
 * A new leader may not know the high watermark yet. After this time, a rejected sequence number means that records are
 * lost.
 */
const HIGH_WATERMARK_TIMEOUT_MS = 15_000;

/** The batch must be retried, perhaps with another leader. */
class Retry extends Error {}

export class PartitionProducer {
  readonly #ledger: PartitionLedger;
  readonly #options: ProducerOptions;
  #producer = { producerId: -1, producerEpoch: -1 };

  constructor(ledger: PartitionLedger, options: ProducerOptions) {
    this.#ledger = ledger;
    this.#options = options;
  }

  /**
   * Produces until it is stopped, and then until everything is acknowledged.
   *
   * @throws Violation if a record is lost or moved.
   */
  async run(control: LoadControl): Promise<void> {
    const { watch, onError } = this.#options;

    while (!control.abandoned.aborted && !(control.stopped.aborted && this.#ledger.pending.length === 0)) {
      const port = watch.leaderPort(this.#ledger.partition);
      let client: RawClient | undefined;

      try {
        if (port === undefined) throw new Retry('no leader');
        client = await RawClient.connect(port);
        await this.#initialize(client);
        await this.#resend(client, control);
        await Promise.all(Array.from({ length: IN_FLIGHT }, () => this.#sendOn(client!, control)));
      } catch (error) {
        if (error instanceof Violation) throw error;
        onError(error instanceof Retry ? error.message : nameOf(error));
        await sleep(10 + this.#options.random.int(20));
        await watch.refresh();
      } finally {
        client?.close();
      }
    }
  }

  async #initialize(client: RawClient): Promise<void> {
    if (this.#producer.producerId >= 0) return;
    const request = newInitProducerIdRequest({ transactionalId: null, transactionTimeoutMs: 60_000 });
    const response = await client.call<InitProducerIdResponse>(ApiKey.INIT_PRODUCER_ID, 4, request, REQUEST_TIMEOUT_MS);
    if (response.errorCode !== ErrorCode.NONE) throw new Retry(errorName(response.errorCode));
    this.#producer = { producerId: Number(response.producerId), producerEpoch: response.producerEpoch };
  }

  /** Retries one batch at a time, so that a rejected one is not followed by later ones. */
  async #resend(client: RawClient, control: LoadControl): Promise<void> {
    let rejectedSinceMs: number | undefined;
    while (this.#ledger.pending.length > 0 && !control.abandoned.aborted) {
      const oldest = this.#ledger.pending[0]!;
      const errorCode = await this.#send(client, oldest);
      if (errorCode === ErrorCode.NONE) rejectedSinceMs = undefined;
      else if (errorCode !== ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) throw new Retry(errorName(errorCode));
      else {
        rejectedSinceMs ??= Date.now();
        await this.#handleOutOfOrder(client, oldest, rejectedSinceMs);
      }
    }
  }

  /**
   * Handles OUT_OF_ORDER_SEQUENCE_NUMBER for the oldest pending batch. Either the batch is in the log and the leader no
   * longer recognizes it as a duplicate, or earlier records are lost.
   */
  async #handleOutOfOrder(client: RawClient, batch: SentBatch, sinceMs: number): Promise<void> {
    const { topic, partition } = this.#ledger;
    const { highWatermark } = await fetchPartition(client, topic, partition, 0);
    if (highWatermark >= batch.baseSequence + batch.count) {
      this.#acknowledge(batch, batch.baseSequence);
      this.#options.onError(`duplicate not recognized in partition ${partition}`);
      return;
    }
    if (Date.now() - sinceMs > HIGH_WATERMARK_TIMEOUT_MS) {
      throw new Violation(
        `${topic}-${partition}: the leader rejects sequence ${batch.baseSequence} as out of order, and its high watermark is ${highWatermark}`,
      );
    }
    throw new Retry(errorName(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER));
  }

  async #sendOn(client: RawClient, control: LoadControl): Promise<void> {
    while (!control.stopped.aborted && !client.isClosed) {
      const batch = this.#ledger.nextBatch(1 + this.#options.random.int(MAX_BATCH_RECORDS), this.#producer);
      const errorCode = await this.#send(client, batch);
      if (errorCode !== ErrorCode.NONE) throw new Retry(errorName(errorCode));
      await sleep(PAUSE_BETWEEN_BATCHES_MS);
    }
  }

  /** Sends a batch and returns the error code. */
  async #send(client: RawClient, batch: SentBatch): Promise<number> {
    const { topic, partition } = this.#ledger;
    const partitionData = [newPartitionProduceData({ index: partition, records: batch.bytes })];
    const request = newProduceRequest({
      acks: -1,
      timeoutMs: PRODUCE_TIMEOUT_MS,
      transactionalId: null,
      topicData: [newTopicProduceData({ name: topic, partitionData })],
    });
    const response = await client.call<ProduceResponse>(ApiKey.PRODUCE, PRODUCE_VERSION, request, REQUEST_TIMEOUT_MS);
    const result = response.responses[0]?.partitionResponses[0];
    if (result === undefined) throw new Violation(`${topic}-${partition}: missing in the response`);
    if (result.errorCode === ErrorCode.NONE) this.#acknowledge(batch, Number(result.baseOffset));
    return result.errorCode;
  }

  #acknowledge(batch: SentBatch, offset: number): void {
    try {
      this.#ledger.acknowledge(batch, offset);
    } catch (error) {
      throw new Violation((error as Error).message);
    }
    const { baseSequence: number, count } = batch;
    this.#options.onAcknowledged({ partition: this.#ledger.partition, number, count, offset });
  }
}

function nameOf(error: unknown): string {
  if (error instanceof ConnectionClosed) return 'connection closed';
  if (error instanceof ResponseTimeout) return 'no response';
  return (error as { code?: string }).code ?? String(error);
}
