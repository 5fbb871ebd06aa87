/**
 * Appends the failed records of one share partition to the dead letter queue of its group (KIP-1191).
 *
 * A record that is archived without its dead letter is lost to the application, but a record that stays in state
 * ARCHIVING stops its share partition once `share.partition.max.record.locks` later records are in flight. So the
 * response to a failure depends on whether waiting can help:
 * - During an outage, the writer retries until the outage ends. For example, offset 7 is rejected while the queue has
 *   too few in-sync replicas: it stays ARCHIVING, and is appended when they are back. JVM Kafka would archive it at
 *   once.
 * - With a wrong configuration, the writer gives up as Kafka does, but only after a few seconds, in which a new topic
 *   can become known.
 * - If the topic rejects a batch, its records are sent one by one, and then without their copies.
 * - If the source topic is deleted, no later leader can take over. The writer continues, without copies.
 *
 * Every delay and every loss is logged and counted. The limit of record locks bounds the pending ranges. After a
 * timeout or a change of the leader, a dead letter can be appended twice.
 * Source: org.apache.kafka.server.share.dlq.ShareGroupDLQStateManager.
 */
import { backoffMs, listed, sleep } from '@skarab/base';
import type { DeadLetterEffect } from '@skarab/coordinator';
import type { Partition } from '../../replica/partition.ts';
import type { ShareGroupSettings } from '../share-group-settings.ts';
import { buildDeadLetterBatch, type DeadLetter, type DeadLetterBatch, TOO_LARGE } from './dead-letter-batch.ts';
import type { DeadLetterFailure } from './dead-letter-failure.ts';
import type { BusyWriter, DeadLetterQueues } from './dead-letter-queues.ts';
import type { DeadLetterTarget } from './dead-letter-topics.ts';
import { SourceRecords } from './source-records.ts';

interface DeadLetterWriterOptions {
  readonly groupId: string;
  readonly replica: Partition;
  readonly settings: () => ShareGroupSettings;
  readonly queues: DeadLetterQueues;
  /** Whether this broker still leads the partition in the same epoch. If not, the next leader does the work. */
  readonly isLeader: () => boolean;
  /** Called with the ranges that may be archived. */
  readonly onDone: (ranges: readonly DeadLetterEffect[]) => void;
}

const BACKOFF = { initialMs: 100, maxMs: 2000 };
/** A failure is reported only after it has lasted this long. */
const PATIENCE_MS = 5000;
const WARNING_INTERVAL_MS = 60_000;
const DELETED_SOURCE = { at: async () => 'the topic has been deleted' };

export class DeadLetterWriter implements BusyWriter {
  readonly #options: DeadLetterWriterOptions;
  readonly #stopped = new AbortController();
  readonly #ranges: DeadLetterEffect[] = [];
  /** The number of offsets of the first range that are done. */
  #doneCount = 0;
  /** The number of pending offsets that are sent alone, because a batch with them was rejected. */
  #singleCount = 0;
  #run: Promise<void> | undefined;
  #failing: { readonly kind: DeadLetterFailure['kind']; readonly sinceMs: number; warnAtMs: number } | undefined;

  constructor(options: DeadLetterWriterOptions) {
    this.#options = options;
  }

  get groupId(): string {
    return this.#options.groupId;
  }

  get pendingRecords(): number {
    return this.#ranges.reduce((sum, range) => sum + lengthOf(range), 0) - this.#doneCount;
  }

  /** Resolves when the writer has no more work. Undefined if it has none now. */
  get whenIdle(): Promise<void> | undefined {
    return this.#run;
  }

  add(range: DeadLetterEffect): void {
    if (!this.#isActive) return;
    this.#ranges.push(range);
    this.#run ??= this.#drain();
  }

  /** Ends the work. The pending records stay in state ARCHIVING. */
  stop(): void {
    this.#stopped.abort();
  }

  get #isActive(): boolean {
    const { queues, isLeader } = this.#options;
    return !this.#stopped.signal.aborted && !queues.isClosed && (isLeader() || this.#isSourceDeleted);
  }

  get #isSourceDeleted(): boolean {
    const { queues, replica } = this.#options;
    return queues.topics.isDeleted(replica.topicId);
  }

  async #drain(): Promise<void> {
    const { queues, settings, replica } = this.#options;
    queues.busyWriters.add(this);
    queues.countsOf(this.groupId);

    let failures = 0;
    do {
      const target = await queues.topics.targetOf(settings().deadLetterTopic, replica.index);
      const failure =
        'kind' in target ? target : await queues.batches.of(String(target.leaderId)).run(() => this.#append(target));
      if (failure === null) {
        this.#failing = undefined;
        failures = 0;
      } else if (this.#isActive && this.#mustWait(failure))
        await sleep(queues.clock, backoffMs(BACKOFF, failures++), this.#stopped.signal);
    } while (this.#ranges.length > 0 && this.#isActive);

    queues.busyWriters.delete(this);
    this.#run = undefined;
  }

  /** Sends the next batch. Returns null if the next one can follow at once. */
  async #append(target: DeadLetterTarget): Promise<DeadLetterFailure | null> {
    const { settings, replica } = this.#options;
    const records = this.#isSourceDeleted ? DELETED_SOURCE : new SourceRecords(replica);
    const source = settings().isDeadLetterCopied ? records : undefined;
    const letters = this.#letters().take(this.#singleCount > 0 ? 1 : Number.POSITIVE_INFINITY);
    const { count, failure } = await this.#send(target, letters, source);
    if (failure?.kind !== 'records') return failure;
    if (count > 1) {
      this.#singleCount = count;
      return null;
    }

    const noCopy = { at: async () => TOO_LARGE };
    const last = source === undefined ? failure : (await this.#send(target, this.#letters().take(1), noCopy)).failure;
    if (last?.kind !== 'records') return last;
    this.#lose(1, last);
    return null;
  }

  async #send(
    target: DeadLetterTarget,
    letters: Iterable<DeadLetter>,
    source: Pick<SourceRecords, 'at'> | undefined,
  ): Promise<{ readonly count: number; readonly failure: DeadLetterFailure | null }> {
    const { groupId, replica, queues } = this.#options;
    const { maxBatchBytes } = target;
    const origin = { groupId, topic: replica.topic, partition: replica.index };
    const batch = await buildDeadLetterBatch(letters, {
      ...origin,
      source,
      maxBatchBytes,
      nowMs: queues.clock.nowMs(),
    });
    if ('kind' in batch) return { count: 0, failure: batch };
    if (!this.#isActive) return { count: 0, failure: null };

    const counts = queues.countsOf(groupId);
    counts.requests++;
    const failure = await queues.topics.append(target, batch.bytes);
    if (failure === null) this.#onAppended(batch);
    else counts.failedRequests++;
    return { count: batch.count, failure };
  }

  #onAppended({ count, uncopied }: DeadLetterBatch): void {
    const { groupId, queues } = this.#options;
    const counts = queues.countsOf(groupId);
    counts.appendedRecords += count;
    counts.uncopiedRecords += uncopied.length;
    for (const [reason, letters] of Map.groupBy(uncopied, (letter) => letter.reason)) {
      const offsets = listed(
        letters.map(({ offset }) => String(offset)),
        ', ',
      );
      queues.logger.warn({ ...this.#logFields, offsets, reason }, 'appended dead letters without their key and value');
    }
    this.#finish(count);
  }

  /** Returns true if the attempt must be retried after a backoff. Otherwise the pending records are given up. */
  #mustWait(failure: DeadLetterFailure): boolean {
    const { clock, logger } = this.#options.queues;
    const { kind, reason } = failure;
    const nowMs = clock.monotonicMs();
    if (this.#failing?.kind !== kind) this.#failing = { kind, sinceMs: nowMs, warnAtMs: nowMs + PATIENCE_MS };

    if (kind === 'configuration' && nowMs >= this.#failing.sinceMs + PATIENCE_MS) {
      this.#lose(this.pendingRecords, failure);
      return false;
    }
    if (nowMs >= this.#failing.warnAtMs) {
      this.#failing.warnAtMs = nowMs + WARNING_INTERVAL_MS;
      logger.warn(
        { ...this.#logFields, records: this.pendingRecords, reason },
        'records are waiting for the dead letter queue; the share partition cannot move past them',
      );
    }
    return true;
  }

  #lose(count: number, { reason }: DeadLetterFailure): void {
    if (!this.#isActive) return;
    const { groupId, queues } = this.#options;
    queues.countsOf(groupId).lostRecords += count;
    const ranges =
      count === 1
        ? [String(this.#ranges[0]!.firstOffset + this.#doneCount)]
        : this.#ranges.map(
            ({ firstOffset, lastOffset }, index) =>
              `${firstOffset + (index === 0 ? this.#doneCount : 0)}-${lastOffset}`,
          );
    // The list is complete, because it is the only trace of these records.
    queues.logger.error(
      { ...this.#logFields, offsets: ranges.join(', '), reason },
      'archived records without dead letters',
    );
    this.#finish(count);
  }

  /** Removes the first `count` pending offsets. */
  #finish(count: number): void {
    this.#singleCount = Math.max(0, this.#singleCount - count);
    this.#doneCount += count;
    let index = 0;
    for (; index < this.#ranges.length && lengthOf(this.#ranges[index]!) <= this.#doneCount; index++)
      this.#doneCount -= lengthOf(this.#ranges[index]!);
    const done = this.#ranges.splice(0, index);
    if (this.#isActive && !this.#isSourceDeleted) this.#options.onDone(done);
  }

  *#letters(): Generator<DeadLetter> {
    for (const [index, { firstOffset, lastOffset, deliveryCount, isRejected }] of this.#ranges.entries())
      for (let offset = firstOffset + (index === 0 ? this.#doneCount : 0); offset <= lastOffset; offset++)
        yield { offset, deliveryCount, isRejected };
  }

  get #logFields() {
    const { groupId, replica } = this.#options;
    return { groupId, topic: replica.topic, partition: replica.index };
  }
}

const lengthOf = ({ firstOffset, lastOffset }: DeadLetterEffect): number => lastOffset - firstOffset + 1;
