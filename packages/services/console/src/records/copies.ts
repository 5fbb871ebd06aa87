/**
 * Produces exact copies of stored records. The bytes never pass through the browser, so this also works for masked
 * topics.
 */
import { reasonInvalidTopicName } from '@skarab/base';
import type { ConsumerHeader, ConsumerRecord, RecordMetadata } from '@skarab/client';
import { nameOf } from '@skarab/client/internal';
import type { RedriveTarget } from '../api/records.ts';
import { originalHeaders, sourceOf } from '../core/dead-letter.ts';
import type { Masks } from '../core/masks.ts';
import type { Range } from '../core/record-page.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { ConsoleError } from '../host/console-error.ts';
import type { LogScanner } from './log-scanner.ts';

export class RecordCopier {
  readonly #view: ClusterView;
  readonly #masks: Masks;
  readonly #from: string;
  readonly #checked = new Set<string>();

  constructor(view: ClusterView, masks: Masks, from: string) {
    this.#view = view;
    this.#masks = masks;
    this.#from = from;
  }

  /**
   * Checks that the target topic masks all fields that the source topic masks. Also checks that the target exists,
   * because producing could auto-create it.
   *
   * @throws ConsoleError 403 if the target masks fewer fields.
   * @throws ConsoleError 404 if the target does not exist.
   * @throws KafkaError
   */
  async check(to: string): Promise<void> {
    if (this.#checked.has(to)) return;
    if (!this.#masks.allowsCopy(this.#from, to))
      throw new ConsoleError(
        403,
        `The topic ${to} would show fields that ${this.#from} masks.`,
        'Add it to mask.fields.',
      );
    await this.#view.topic(to);
    this.#checked.add(to);
  }

  /**
   * Produces a copy of the record; call `check` first. A copy to the record's own topic stays in the same partition.
   */
  send(
    record: ConsumerRecord,
    topic: string,
    headers: readonly ConsumerHeader[] = record.headers,
  ): Promise<RecordMetadata> {
    const partition = topic === record.topic ? record.partition : undefined;
    const pairs = headers.map(({ key, value }) => [key, value] as const);
    return this.#view.producer.send({
      topic,
      partition,
      key: record.keyBytes,
      value: record.valueBytes,
      headers: pairs,
    });
  }
}

/**
 * The maximum number of target topics in a redrive. If a DLQ's records name more source topics, their headers are
 * probably forged.
 */
const MAX_TARGETS = 100;

/**
 * Redrives a dead letter queue (DLQ): sends its records back to their source topics. Progress is committed as the
 * offsets of a consumer group, so a second run repeats at most the batch that was interrupted.
 *
 * Anyone who can write to the DLQ can forge the header that names the source topic, and the records are sent with the
 * console user's permissions. So a header only proposes a target: `preview` counts the proposals, and `run` sends no
 * more than the user has confirmed.
 *
 * For example, the preview shows 40 records for `orders`, and the user confirms. Meanwhile, a record that names
 * `payments` is added. The run sends the 40 records, and stops with an error at the new one.
 */
export class Redrive {
  readonly counts = { sent: 0, scanned: 0, total: 0 };
  readonly #view: ClusterView;
  readonly #copier: RecordCopier;
  readonly #topic: string;
  readonly #groupId: string;
  readonly #to: string | undefined;
  /** The number of records for each target topic: found so far in a preview, or sent so far in a run. */
  readonly #targets = new Map<string, number>();

  constructor(view: ClusterView, masks: Masks, topic: string, to: string | undefined) {
    this.#view = view;
    this.#copier = new RecordCopier(view, masks, topic);
    this.#topic = topic;
    this.#groupId = `skarab-console-redrive-${topic}`;
    this.#to = to;
  }

  get targets(): RedriveTarget[] {
    return Array.from(this.#targets, ([topic, count]) => ({ topic, count }));
  }

  /**
   * Counts the unsent records by target topic, and changes nothing. `ranges` must cover the whole partitions.
   *
   * @throws ConsoleError
   * @throws KafkaError
   */
  async preview(scanner: LogScanner, ranges: readonly Range[]): Promise<void> {
    for (const range of await this.#unsent(ranges))
      for await (const { records, passed } of scanner.read(this.#topic, range)) {
        for (const record of records) this.#count(this.#targetOf(record));
        this.counts.scanned += passed;
      }
  }

  /**
   * Sends the unsent records. `confirmed` is the result of a preview, and is not needed if the user has named the
   * target topic.
   *
   * @throws ConsoleError
   * @throws KafkaError
   */
  async run(scanner: LogScanner, ranges: readonly Range[], confirmed: readonly RedriveTarget[]): Promise<void> {
    const [topic, limits] = [this.#topic, new Map(confirmed.map(({ topic, count }) => [topic, count]))];

    for (const range of await this.#unsent(ranges)) {
      const commit = (offset: number) =>
        this.#view.admin.alterGroupOffsets(this.#groupId, { topic, partition: range.partition, offset });
      let position = range.from;
      // Commit once before sending, so that a user without the permission to commit fails before any record is sent.
      await commit(position);

      for await (const { records, passed } of scanner.read(topic, range)) {
        const targets = this.#confirmedTargets(records, limits);
        await this.#sendAll(records, targets);
        const unconfirmed = records[targets.length];
        position = unconfirmed?.offset ?? position + passed;
        await commit(position);
        this.counts.sent += targets.length;
        this.counts.scanned += passed;
        if (unconfirmed === undefined) continue;
        const text = `The record at offset ${unconfirmed.offset} of ${nameOf(unconfirmed)} and its target were not confirmed.`;
        throw new ConsoleError(409, text, 'Open the preview again, and confirm its targets.');
      }
    }
  }

  async #unsent(ranges: readonly Range[]): Promise<Range[]> {
    const { offsets } = await this.#view.admin.listGroupOffsets(this.#groupId);
    const sent = new Map(offsets.map((one) => [nameOf(one), one.offset]));
    const left = ranges
      .map((range) => ({
        ...range,
        from: Math.max(range.from, sent.get(nameOf({ topic: this.#topic, ...range })) ?? 0),
      }))
      .filter(({ from, to }) => from < to);
    this.counts.total = left.reduce((sum, { from, to }) => sum + to - from, 0);
    return left;
  }

  #targetOf(record: ConsumerRecord): string {
    const to = this.#to ?? sourceOf(record.headers);
    if (to !== undefined && to !== this.#topic && reasonInvalidTopicName(to) === null) return to;
    const text = `The record at offset ${record.offset} of ${nameOf(record)} does not say which other topic it has come from.`;
    throw new ConsoleError(400, text, 'Name the topic to send the records to.');
  }

  #count(to: string): void {
    this.#targets.set(to, (this.#targets.get(to) ?? 0) + 1);
    if (this.#targets.size > MAX_TARGETS)
      throw new ConsoleError(
        400,
        `The records name more than ${MAX_TARGETS} topics.`,
        'Name the topic to send them to.',
      );
  }

  /** Returns the target topic of each record, up to the first record that the user's confirmation does not cover. */
  #confirmedTargets(records: readonly ConsumerRecord[], limits: ReadonlyMap<string, number>): string[] {
    const targets: string[] = [];
    for (const record of records) {
      const to = this.#targetOf(record);
      if (this.#to === undefined && (this.#targets.get(to) ?? 0) >= (limits.get(to) ?? 0)) break;
      this.#count(to);
      targets.push(to);
    }
    return targets;
  }

  async #sendAll(records: readonly ConsumerRecord[], targets: readonly string[]): Promise<void> {
    for (const to of new Set(targets)) await this.#copier.check(to);
    await Promise.all(
      targets.map((to, index) => this.#copier.send(records[index]!, to, originalHeaders(records[index]!.headers))),
    );
  }
}
