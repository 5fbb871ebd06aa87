/**
 * Remembers which records of a dead letter queue (DLQ) have been sent back. The ledger is a compacted topic, to which
 * each redrive writes in the same transaction as its copies.
 *
 * Committed offsets could not do this job. They expire after a week, anyone who tidies up groups deletes them, and they
 * cannot say that offsets 0 and 2 were sent but 1 was not.
 *
 * A key is `TOPIC_ID PARTITION FIRST_OFFSET`, and its value is a bitmap. The topic ID keeps a DLQ that was deleted and
 * created again from inheriting the entries.
 */

import { hash } from 'node:crypto';
import { checkVersionPrefix } from '@skarab/base';
import type { ConsumerRecord, TopicDescription } from '@skarab/client';
import { BLOCK_SIZE, type Blocks, blocksWith, hasOffset } from '../core/offset-set.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { ConsoleError, unlessKafkaError } from '../host/console-error.ts';
import type { LogScanner } from '../records/log-scanner.ts';
import { describeAuthorized, listRanges } from '../records/ranges.ts';

export const LEDGER_PREFIX = '__skarab-redrive-';
const MAX_NAME_LENGTH = 249;
const POLICY = 'cleanup.policy';

/** Returns the name of a DLQ's ledger, which is also the transactional ID of its redrives. */
export function ledgerNameOf(topic: string): string {
  const name = LEDGER_PREFIX + topic;
  return name.length <= MAX_NAME_LENGTH ? name : `${name.slice(0, 200)}-${hash('sha256', topic).slice(0, 32)}`;
}

export class Ledger {
  readonly name: string;
  readonly #view: ClusterView;
  readonly #queue: TopicDescription;
  readonly #blocks: Blocks = new Map();
  /** The offset up to which the ledger's topic has been read. */
  #position = 0;

  constructor(view: ClusterView, queue: TopicDescription) {
    this.name = ledgerNameOf(queue.name);
    this.#view = view;
    this.#queue = queue;
  }

  has(record: ConsumerRecord): boolean {
    return hasOffset(this.#blocks, record);
  }

  /** @throws ConsoleError 403. */
  async exists(): Promise<boolean> {
    try {
      await describeAuthorized('READ', this.#view, this.name);
      return true;
    } catch (error) {
      if (error instanceof ConsoleError && error.status === 404) return false;
      if ((error as { code?: string }).code !== 'TOPIC_AUTHORIZATION_FAILED') throw error;
      throw new ConsoleError(
        403,
        `The topic ${this.name} remembers what was sent back, and you may not read it.`,
        `Ask for CREATE, READ and WRITE on the topics, and WRITE on the transactional IDs, with the prefix ${LEDGER_PREFIX}.`,
      );
    }
  }

  /**
   * Creates the topic unless it exists.
   *
   * @throws ConsoleError 409 if the topic would forget its entries.
   */
  async ensure(): Promise<void> {
    const { admin } = this.#view;
    const name = this.name;
    if (!(await this.exists())) await admin.ensureTopic({ name, partitions: 1, configs: { [POLICY]: 'compact' } });
    const described = await unlessKafkaError(admin.describeConfigs({ type: 'TOPIC', name, configs: [POLICY] }));
    if (described?.configs[0]?.value?.includes('delete'))
      throw new ConsoleError(
        409,
        `The topic ${name} would forget what was sent back.`,
        `Set its ${POLICY} to compact.`,
      );
  }

  /**
   * Reads the new entries. Unless `isComplete` is set, it does not wait for those that an open transaction hides.
   *
   * @throws ConsoleError
   * @throws KafkaError
   */
  async load(scanner: LogScanner, isComplete: boolean): Promise<void> {
    const topic = await describeAuthorized('READ', this.#view, this.name, 0);
    const { from, to } = (await listRanges(this.#view, topic, 'earliest', !isComplete)).ranges[0]!;
    const prefix = `${this.#queue.topicId} `;
    for await (const { records } of scanner.read(this.name, { partition: 0, from: Math.max(from, this.#position), to }))
      for (const { keyBytes, valueBytes, offset } of records) {
        const key = keyBytes?.toString() ?? '';
        checkVersionPrefix('redrive-ledger', key, `the topic ${this.name}`);
        if (!key.startsWith(prefix)) continue;
        if (valueBytes?.length !== BLOCK_SIZE)
          throw new ConsoleError(
            409,
            `The record at offset ${offset} of ${this.name} is damaged, so it is unknown what was sent back.`,
            'Delete that topic to start again. All dead letters then count as not sent.',
          );
        this.#blocks.set(key.slice(prefix.length), Uint8Array.from(valueBytes));
      }
    this.#position = to;
  }

  /** Returns the entries that mark these records as sent. Call `apply` once the entries are committed. */
  prepare(records: readonly ConsumerRecord[]) {
    const changed = [...blocksWith(this.#blocks, records)];
    return {
      entries: changed.map(([block, value]) => ({
        topic: this.name,
        partition: 0,
        key: `${this.#queue.topicId} ${block}`,
        value,
      })),
      apply: (): void => changed.forEach(([block, value]) => void this.#blocks.set(block, value)),
    };
  }
}
