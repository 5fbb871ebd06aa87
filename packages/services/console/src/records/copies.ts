/** Sends stored records again, with the same bytes. They never pass through the browser, so this also works for masked topics. */
import type { ConsumerHeader, ConsumerRecord, RecordMetadata } from '@skarab/client';
import { nameOf } from '@skarab/client/parts';
import { originalHeaders, sourceOf } from '../core/dead-letter.ts';
import type { Masks } from '../core/masks.ts';
import type { Range } from '../core/record-page.ts';
import { Refusal } from '../host/failure.ts';
import type { View } from '../host/view.ts';
import type { LogScanner } from './log-scanner.ts';

export class Copier {
  readonly #view: View;
  readonly #masks: Masks;
  readonly #from: string;
  readonly #checked = new Set<string>();

  constructor(view: View, masks: Masks, from: string) {
    this.#view = view;
    this.#masks = masks;
    this.#from = from;
  }

  /** A producer would create a missing topic. Errors: Refusal 403, 404; KafkaError. */
  async check(to: string): Promise<void> {
    if (this.#checked.has(to)) return;
    if (!this.#masks.allowsCopy(this.#from, to))
      throw new Refusal(403, `The topic ${to} would show fields that ${this.#from} masks.`, 'Add it to mask.fields.');
    await this.#view.topic(to);
    this.#checked.add(to);
  }

  /** Call `check` first. Within its own topic, a copy stays in its partition. */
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

/** Sends dead letters back. A group remembers how far it has come, so that a second call repeats at most the records of an interrupted step. */
export class Redrive {
  readonly counts = { sent: 0, scanned: 0, total: 0 };
  readonly #view: View;
  readonly #copier: Copier;
  readonly #topic: string;
  readonly #to: string | undefined;

  constructor(view: View, masks: Masks, topic: string, to: string | undefined) {
    this.#view = view;
    this.#copier = new Copier(view, masks, topic);
    this.#topic = topic;
    this.#to = to;
  }

  /** `ranges` are the whole partitions. Errors: Refusal, KafkaError. */
  async run(scanner: LogScanner, ranges: readonly Range[]): Promise<void> {
    const topic = this.#topic;
    const groupId = `skarab-console-redrive-${topic}`;
    const { offsets } = await this.#view.admin.listGroupOffsets(groupId);
    const sent = new Map(offsets.map((one) => [nameOf(one), one.offset]));
    const left = ranges.map((range) => ({
      ...range,
      from: Math.max(range.from, sent.get(nameOf({ topic, ...range })) ?? 0),
    }));
    this.counts.total = left.reduce((sum, { from, to }) => sum + Math.max(0, to - from), 0);
    for (const range of left.filter(({ from, to }) => from < to)) {
      const commit = (offset: number) =>
        this.#view.admin.alterGroupOffsets(groupId, { topic, partition: range.partition, offset });
      let position = range.from;
      // A user who may not commit learns that before anything is sent.
      await commit(position);
      for await (const { records, passed } of scanner.read(topic, range)) {
        await this.#sendAll(records);
        position += passed;
        await commit(position);
        this.counts.sent += records.length;
        this.counts.scanned += passed;
      }
    }
  }

  async #sendAll(records: readonly ConsumerRecord[]): Promise<void> {
    const targets = records.map((record) => {
      const to = this.#to ?? sourceOf(record.headers);
      if (to !== undefined && to !== this.#topic) return to;
      const text = `The record at offset ${record.offset} of ${nameOf(record)} does not say which other topic it has come from.`;
      throw new Refusal(400, text, 'Name the topic to send the records to.');
    });
    for (const to of new Set(targets)) await this.#copier.check(to);
    await Promise.all(
      records.map((record, index) => this.#copier.send(record, targets[index]!, originalHeaders(record.headers))),
    );
  }
}
