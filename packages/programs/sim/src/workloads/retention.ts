/**
 * Topics with different retention and compaction settings. Each topic overrides the brokers' defaults, which would be
 * wrong for it:
 *
 * - `forever` keeps all records.
 * - `brief` keeps its records only briefly.
 * - `latest` keeps the last record of each key.
 */
import assert from 'node:assert/strict';
import type { Admin } from '../clients/admin.ts';
import type { SentRecord } from '../clients/idempotent-producer.ts';
import { Producer } from '../clients/producer.ts';
import { Reader } from '../clients/reader.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { allEqual, epochsAreRight, logsOf, recordsOf, validate } from '../cluster/validation.ts';
import { REPLICATION_FACTOR } from '../scenarios/scenario.ts';
import { FIRST_CLIENT, RECOVERY_MS, type TopicConfigs, type Workload } from './workload.ts';
import { WritingWorkload } from './writing-workload.ts';

export const BRIEF_RETENTION_MS = 600;
const KEYS = 40;

/** Each topic has one partition. */
export const RETENTION_TOPICS = {
  forever: { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'segment.ms': '400' },
  brief: {
    'cleanup.policy': 'delete',
    'retention.ms': String(BRIEF_RETENTION_MS),
    'segment.ms': '300',
    'flush.messages': '1',
  },
  latest: {
    'cleanup.policy': 'compact',
    'segment.ms': '300',
    // Use small segments, so that compaction leaves several segments with gaps.
    'internal.segment.bytes': '600',
    'min.cleanable.dirty.ratio': '0.01',
    // Keep tombstones longer than any replica is offline. As in JVM Kafka, a replica that misses a tombstone keeps the
    // deleted record.
    'delete.retention.ms': '5000',
    'flush.messages': '1',
  },
} as const;

/** The brokers' defaults, which differ from the configurations of all topics. */
export const RETENTION_PROPERTIES: Readonly<Record<string, string>> = {
  'log.cleanup.policy': 'compact,delete',
  'log.retention.ms': '200',
  'log.retention.check.interval.ms': '100',
  'log.initial.task.delay.ms': '50',
  'log.cleaner.enable': 'true',
  'log.cleaner.backoff.ms': '200',
  'log.cleaner.dedupe.buffer.size': '2097152',
};

export class RetentionWorkload extends WritingWorkload implements Workload {
  readonly #forever: Producer;
  readonly #brief: Producer;
  readonly #latest: Producer;
  readonly #reader: Reader;

  constructor(simulation: Simulation, admin: Admin, configs: TopicConfigs) {
    super(simulation, admin, configs);
    this.#forever = new Producer(simulation, FIRST_CLIENT + 1, 'forever', 0, {
      maxPauseMs: 100,
      maxPadding: 6000,
      hasShortTimeouts: true,
    });
    this.#brief = new Producer(simulation, FIRST_CLIENT + 2, 'brief', 0, { maxPauseMs: 2 * BRIEF_RETENTION_MS });
    const recordOf = (sequence: number): SentRecord => this.#keyedRecord(sequence);
    this.#latest = new Producer(simulation, FIRST_CLIENT + 3, 'latest', 0, { maxPauseMs: 60, recordOf });
    this.producers.push(this.#forever, this.#brief, this.#latest);
    this.#reader = new Reader(simulation, FIRST_CLIENT + 4, 'forever', 0);
  }

  async open(): Promise<void> {
    const { simulation } = this;
    for (const [name, own] of Object.entries(RETENTION_TOPICS)) {
      await this.createTopic(name, 1, own);
      simulation.deletions.watch(name);
    }
    for (const client of [...this.producers, this.#reader]) client.start();
  }

  async close(): Promise<void> {
    const { simulation, producers } = this;
    await this.untilWritesAreAccepted();
    await this.stopAll('writers', producers);
    await simulation.until('all replicas are in their target directories', () => !isMoving(simulation), RECOVERY_MS);
    for (const { topic } of producers) await allEqual(simulation, topic, 1, REPLICATION_FACTOR);
    const end = this.#forever.acknowledged.at(-1)!.offset;
    await simulation.until('the consumer has read everything', () => this.#reader.seen.length > end, RECOVERY_MS);
    await simulation.run('the consumer stops', this.#reader.stop(), RECOVERY_MS);
    validate(simulation, this.#forever, this.#reader);
    for (const [id, log] of logsOf(simulation, 'latest', 0)) this.#checkLatest(id, recordsOf(log));
    for (const [id, log] of logsOf(simulation, 'brief', 0)) this.#checkBrief(id, log.logStartOffset, recordsOf(log));
    for (const { topic } of producers) epochsAreRight(simulation, topic, 0);
  }

  /** Some keys are written often, others rarely. Every third record deletes its key. */
  #keyedRecord(sequence: number): SentRecord {
    const { random } = this.simulation;
    const key = `key-${random.int(1 + random.int(KEYS))}`;
    return { key, value: random.int(3) === 0 ? null : String(sequence) };
  }

  /** A consumer that reads the topic from its start must see the last value of each key. */
  #checkLatest(node: number, records: ReadonlyMap<number, SentRecord>): void {
    assert.deepEqual(
      lastValues(records.values()),
      lastValues(this.#latest.acknowledged),
      `last value of each key on node ${node}`,
    );
  }

  #checkBrief(node: number, startOffset: number, records: ReadonlyMap<number, SentRecord>): void {
    for (const record of this.#brief.acknowledged) {
      if (record.offset < startOffset) this.simulation.deletions.explain('brief', record);
      else
        assert.equal(
          records.get(record.offset)?.value,
          record.value,
          `offset ${record.offset} of brief on node ${node}`,
        );
    }
  }
}

/** Returns the last value of each key that was not deleted. */
function lastValues(records: Iterable<SentRecord>): Record<string, string> {
  const values = new Map<string, string>();
  for (const { key, value } of records) {
    if (value === null) values.delete(key!);
    else values.set(key!, value);
  }
  return Object.fromEntries([...values].sort(([a], [b]) => (a < b ? -1 : 1)));
}

function isMoving({ nodes }: Simulation): boolean {
  return nodes.some(({ kafka }) =>
    [...(kafka?.broker?.replicas.all() ?? [])].some((partition) => partition.log.future !== null),
  );
}
