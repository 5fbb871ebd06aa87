/**
 * Reads offset ranges of partitions over one set of connections. It joins no consumer group, and commits no offsets.
 */
import { type Clock, KafkaError, partitionName, TimeSlice } from '@skarab/base';
import type { ConsumerOptions, ConsumerRecord, Kafka } from '@skarab/client';
import { type AssignedPartition, PartitionReader } from '@skarab/client/internal';
import type { Range } from '../core/record-page.ts';

const RECORDS_PER_STEP = 200;
/**
 * Reading a range fails after this long without records. For an endless range, any fetch response resets the timeout,
 * even an empty one.
 */
const STALL_MS = 15_000;

export interface Step {
  readonly records: readonly ConsumerRecord[];
  /**
   * The number of offsets that this step has moved past, including transaction markers, aborted records and compacted
   * records. So a range ends even if its last offset has no record.
   */
  readonly passed: number;
  /** How many of these offsets were deleted before they could be read. */
  readonly deleted: number;
}

interface Reading {
  wake?: (() => void) | undefined;
  error?: Error;
  isOutOfRange?: boolean;
}

export class LogScanner implements AsyncDisposable {
  readonly signal: AbortSignal;
  readonly #reader: PartitionReader;
  readonly #clock: Clock;
  readonly #slice: TimeSlice;
  readonly #readings = new Map<AssignedPartition, Reading>();
  readonly #wakeAll = (): void => this.#readings.forEach(({ wake }) => void wake?.());
  #turn: Promise<void> | undefined;

  constructor(kafka: Kafka, options: ConsumerOptions<never, never>, clock: Clock, signal: AbortSignal) {
    const change = (assigned: AssignedPartition, fields: Reading): void =>
      Object.assign(this.#readings.get(assigned) ?? {}, fields).wake?.();
    const fail = (what: string) => (assigned: AssignedPartition) =>
      change(assigned, { error: new KafkaError('LOG_CHANGED', `${partitionName(assigned)} ${what} meanwhile`) });
    this.#clock = clock;
    this.signal = signal;
    this.#slice = new TimeSlice(clock);

    this.#reader = new PartitionReader(
      kafka,
      { allowAutoTopicCreation: false, ...options },
      {
        onError: (assigned, error) => change(assigned, { error }),
        onOutOfRange: (assigned) => change(assigned, { isOutOfRange: true }),
        onRecreated: fail('was created again'),
        onTruncated: fail('has lost records'),
        onStepped: () => this.#readings.forEach(({ wake }, { hasRecords }) => void (hasRecords && wake?.())),
      },
    );
    signal.addEventListener('abort', this.#wakeAll);
  }

  /**
   * Yields the records of a range in steps. Read only one range of a partition at a time.
   *
   * Code path: console-search, step 3 — fetches a range of a partition as the user, and yields its records in steps.
   *
   * @throws KafkaError
   * @throws the signal's abort reason.
   */
  async *read(
    topic: string,
    { topicId, partition, from, to }: Range,
    stepLength = RECORDS_PER_STEP,
  ): AsyncGenerator<Step> {
    if (from >= to) return;
    const assigned = this.#reader.seek({ topic, partition }, from, topicId);
    const reading: Reading = {};
    this.#readings.set(assigned, reading);

    try {
      for (let position = from; position < to; ) {
        while (this.#slice.isOver) await this.#nextTurn();
        this.signal.throwIfAborted();
        if (reading.error !== undefined) throw reading.error;
        let start = position;
        if (reading.isOutOfRange) start = await this.#skipDeleted(assigned, reading, position);
        else if (!assigned.hasRecords) await this.#wait(assigned, reading, to);
        const records = assigned.takeFinished(stepLength) as readonly ConsumerRecord[];
        const next = Math.min(to, assigned.position?.offset ?? position);
        if (next === position) continue;
        this.#reader.schedule();
        yield {
          records: next < to ? records : records.filter(({ offset }) => offset < to),
          passed: next - position,
          deleted: Math.min(to, start) - position,
        };
        position = next;
      }
    } finally {
      this.#readings.delete(assigned);
      this.#reader.assignment.remove(assigned);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.signal.removeEventListener('abort', this.#wakeAll);
    return this.#reader.close();
  }

  /** Yields to the event loop. All ranges share one time slice, so they all resume in the same event loop iteration. */
  #nextTurn(): Promise<void> {
    this.#turn ??= this.#slice.renew().then(() => {
      this.#turn = undefined;
    });
    return this.#turn;
  }

  /** Resolves with the start of the log, at which reading continues. */
  async #skipDeleted(assigned: AssignedPartition, reading: Reading, position: number): Promise<number> {
    const [start = 0] = await this.#reader.offsetsAt('earliest', [assigned], { signal: this.signal });
    if (start <= position)
      throw new KafkaError('OFFSET_NOT_FOUND', `${partitionName(assigned)} has no offset ${position}`);
    reading.isOutOfRange = false;
    this.#reader.seek(assigned, start, assigned.topicId);
    return start;
  }

  async #wait(assigned: AssignedPartition, reading: Reading, to: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const { respondedAtMs } = assigned;
    const timer = this.#clock.after(STALL_MS, () => {
      const text = `the leader of ${partitionName(assigned)} sends no records`;
      if (Number.isFinite(to) || assigned.respondedAtMs === respondedAtMs)
        reading.error = new KafkaError('TIMEOUT', text, { retriable: true });
      resolve();
    });
    reading.wake = resolve;
    await promise;
    reading.wake = undefined;
    timer.cancel();
  }
}
