/**
 * An idempotent producer with acks=all that continues after its broker was killed.
 *
 * Each `run` first retries the unacknowledged batches with their old sequence numbers, as Kafka's producer does. A
 * request contains batches for several partitions, and a few requests are in flight. Every error fails the run, except
 * for those that a starting broker may return.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Random, seededRandom } from '@skarab/base';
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
import { ConnectionClosed, RawClient, ResponseTimeout } from '../../harness/raw-client/raw-client.ts';
import type { PartitionLedger, SentBatch } from './ledger.ts';

const PRODUCE_VERSION = 12;
const IN_FLIGHT = 4;
const MAX_BATCH_RECORDS = 20;
const STARTING = new Set<number>([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
]);

export interface LoadControl {
  /** Set by the test to stop the load. */
  stopped: boolean;
}

type Entry = readonly [PartitionLedger, SentBatch];

export class LoadingProducer {
  readonly #ledgers: readonly PartitionLedger[];
  readonly #random: Random;
  #producerId = -1n;
  #producerEpoch = -1;

  constructor(ledgers: readonly PartitionLedger[], seed: number) {
    this.#ledgers = ledgers;
    this.#random = seededRandom(seed);
  }

  /**
   * Produces until it is stopped or the broker dies.
   *
   * @throws Error if the broker returns an unexpected error.
   */
  async run(port: number, control: LoadControl): Promise<void> {
    const client = await RawClient.connect(port);
    try {
      await this.#initialize(client);
      await this.#resend(client);
      const senders = Array.from({ length: IN_FLIGHT }, () => this.#sendOn(client, control));
      await Promise.all(senders);
    } catch (error) {
      if (!(error instanceof ConnectionClosed)) throw error;
    } finally {
      client.close();
    }
  }

  async #initialize(client: RawClient): Promise<void> {
    const request = newInitProducerIdRequest({ transactionalId: null, transactionTimeoutMs: 60_000 });
    while (this.#producerId < 0n) {
      const response = await client.call<InitProducerIdResponse>(ApiKey.INIT_PRODUCER_ID, 4, request);
      if (response.errorCode !== ErrorCode.NONE) await sleep(50);
      else [this.#producerId, this.#producerEpoch] = [response.producerId, response.producerEpoch];
    }
  }

  /** Retries one batch at a time, because the broker may reject some of them while it starts. */
  async #resend(client: RawClient): Promise<void> {
    for (const ledger of this.#ledgers) {
      for (const batch of [...ledger.pending]) {
        while (ledger.pending.includes(batch)) {
          await this.#send(client, [[ledger, batch]], 'again');
          if (ledger.pending.includes(batch)) await sleep(50);
        }
      }
    }
  }

  async #sendOn(client: RawClient, control: LoadControl): Promise<void> {
    const producer = { producerId: Number(this.#producerId), producerEpoch: this.#producerEpoch };
    while (!control.stopped) {
      const chosen = this.#ledgers.filter(() => this.#random.next() < 0.5);
      const entries = chosen.map(
        (ledger): Entry => [ledger, ledger.nextBatch(1 + this.#random.int(MAX_BATCH_RECORDS), producer)],
      );
      if (entries.length > 0) await this.#send(client, entries, 'first');
      else await sleep(1);
    }
  }

  async #send(client: RawClient, entries: readonly Entry[], time: 'first' | 'again'): Promise<void> {
    const topics = Map.groupBy(entries, ([ledger]) => ledger.topic);
    const request = newProduceRequest({
      acks: -1,
      timeoutMs: 10_000,
      transactionalId: null,
      topicData: [...topics].map(([name, of]) =>
        newTopicProduceData({
          name,
          partitionData: of.map(([ledger, batch]) =>
            newPartitionProduceData({ index: ledger.partition, records: batch.bytes }),
          ),
        }),
      ),
    });
    const response = await client.call<ProduceResponse>(ApiKey.PRODUCE, PRODUCE_VERSION, request).catch((error) => {
      throw error instanceof ResponseTimeout ? new Error('no response to a produce request with acks=all') : error;
    });

    for (const [ledger, batch] of entries) {
      const result = response.responses
        .filter(({ name }) => name === ledger.topic)
        .flatMap(({ partitionResponses }) => partitionResponses)
        .find(({ index }) => index === ledger.partition);
      const where = `${ledger.topic}-${ledger.partition}, sequence ${batch.baseSequence}`;
      if (result === undefined) throw new Error(`${where}: missing in the response`);
      if (result.errorCode === ErrorCode.NONE) ledger.acknowledge(batch, Number(result.baseOffset));
      else if (time === 'first' || !isAcceptable(result.errorCode, ledger, batch)) {
        throw new Error(`${where}: ${errorName(result.errorCode)} ${result.errorMessage ?? ''}`);
      }
    }
  }
}

/** True if an error is acceptable for a retried batch. */
function isAcceptable(errorCode: number, ledger: PartitionLedger, batch: SentBatch): boolean {
  if (errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) return ledger.isForgotten(batch);
  return STARTING.has(errorCode);
}
