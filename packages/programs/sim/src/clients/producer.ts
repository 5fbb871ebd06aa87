/** A process that writes to one partition until it is stopped. It remembers each acknowledged record and its offset. */
import type { AcknowledgedRecord } from '../cluster/acknowledged-record.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { IdempotentProducer, type SentRecord } from './idempotent-producer.ts';
import { RunningClient } from './running-client.ts';

/** What a producer has written to one partition. */
export interface Writer {
  readonly topic: string;
  readonly partition: number;
  readonly acknowledged: readonly AcknowledgedRecord[];
}

export interface ProducerOptions {
  /** Longest pause between batches. */
  readonly maxPauseMs?: number;
  /** Largest number of records in a batch. */
  readonly maxBatch?: number;
  /** Largest number of bytes added to a record. */
  readonly maxPadding?: number;
  /** Whether some requests have a timeout that is too short for the leader to wait for its followers. */
  readonly hasShortTimeouts?: boolean;
  /**
   * Whether the producer drops a rejected batch and continues with a new producer ID. This is needed if the log may
   * lose records, because the broker then also forgets their sequence numbers.
   */
  readonly survivesLosses?: boolean;
  /**
   * Builds the record for a sequence number. By default, the record has no key, and its value contains the topic, the
   * partition and the sequence number.
   */
  readonly recordOf?: (sequence: number) => SentRecord;
}

const MAX_PAUSE_MS = 40;
const MAX_BATCH = 5;

export class Producer extends RunningClient implements Writer {
  readonly acknowledged: AcknowledgedRecord[] = [];
  readonly topic: string;
  readonly partition: number;
  readonly #options: ProducerOptions;
  #producer: IdempotentProducer;

  constructor(
    simulation: Simulation,
    process: number,
    topic: string,
    partition: number,
    options: ProducerOptions = {},
  ) {
    super(simulation, process);
    this.topic = topic;
    this.partition = partition;
    this.#options = options;
    this.#producer = new IdempotentProducer(this.client.cluster, topic, partition);
  }

  protected async run(): Promise<void> {
    const { random, clock } = this.simulation;
    const { maxPauseMs = MAX_PAUSE_MS, maxBatch = MAX_BATCH, hasShortTimeouts = false } = this.#options;
    const acksTimeoutMs = hasShortTimeouts ? () => (random.int(4) === 0 ? random.int(3) : undefined) : undefined;
    while (!this.isStopped) {
      const { sequence } = this.#producer;
      const records = Array.from({ length: 1 + random.int(maxBatch) }, (_, i) => this.#recordOf(sequence + i));
      const sentMs = clock.nowMs();
      const offset = await this.#producer.send(records, acksTimeoutMs).catch((error) => this.#startOver(error));
      if (offset === undefined) continue;
      for (const [i, record] of records.entries()) this.acknowledged.push({ ...record, offset: offset + i, sentMs });
      await this.client.pause(random.int(maxPauseMs));
    }
  }

  #startOver(error: unknown): undefined {
    if (this.#options.survivesLosses !== true) throw error;
    this.#producer = new IdempotentProducer(this.client.cluster, this.topic, this.partition);
  }

  #recordOf(sequence: number): SentRecord {
    const { maxPadding = 0, recordOf } = this.#options;
    const record = recordOf?.(sequence) ?? { key: null, value: `${this.topic}-${this.partition}-${sequence}` };
    return maxPadding === 0 ? record : { ...record, padding: this.simulation.random.int(maxPadding) };
  }
}
