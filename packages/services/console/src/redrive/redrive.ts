/**
 * Redrives a dead letter queue (DLQ): sends its records back to their source topics, each at most once.
 *
 * Anyone who can write to the DLQ can forge the header that names the source topic, and the records are sent with the
 * console user's permissions. So a header only proposes a target: `preview` counts the proposals, and `run` sends no
 * more than the user has confirmed.
 *
 * For example, the preview shows 40 records for `orders`, and the user confirms. Meanwhile, a record that names
 * `payments` is added. The run sends the 40 records, and not the new one.
 */
import { KafkaError, partitionName, reasonInvalidTopicName } from '@skarab/base';
import type { ConsumerRecord, TopicDescription } from '@skarab/client';
import type { RedriveProgress, RedriveRequest } from '../api/redrive.ts';
import { formerTopics, isIncomplete, lacksCopy, originalHeaders, originOf, reasonOf } from '../core/dead-letter.ts';
import { stateOwnerOf } from '../core/internal-topics.ts';
import type { Masks } from '../core/masks.ts';
import { parseCursor, type Range } from '../core/record-page.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { ConsoleError } from '../host/console-error.ts';
import { copyOf, describeTarget } from '../records/copies.ts';
import type { LogScanner } from '../records/log-scanner.ts';
import { describeAuthorized, listRanges, type Ranges } from '../records/ranges.ts';
import type { RecordDecoder } from '../records/record-decoder.ts';
import { LEDGER_PREFIX, Ledger } from './ledger.ts';
import { type Letter, LetterSender } from './letter-sender.ts';
import { nameOfGroup, Tally } from './tally.ts';

/** If a DLQ's records name more source topics than this, their headers are probably forged. */
export const MAX_TARGETS = 100;

export interface RedriveSource {
  readonly view: ClusterView;
  readonly masks: Masks;
  readonly decoder: RecordDecoder;
  readonly topic: string;
}

export class Redrive {
  readonly #source: RedriveSource;
  readonly #request: RedriveRequest;
  readonly #places: ReadonlySet<string> | undefined;
  readonly #choices: ReadonlyMap<string, boolean> | undefined;
  readonly #tally = new Tally();
  /** Each target topic, or the reason why records cannot go there. */
  readonly #targets = new Map<string, TopicDescription | string>();
  #found: Ranges = { ranges: [], withheld: 0, unread: [] };

  constructor(source: RedriveSource, request: RedriveRequest) {
    this.#source = source;
    this.#request = request;
    this.#places = request.records && new Set(request.records);
    this.#choices = request.groups && new Map(request.groups.map((one) => [nameOfGroup(one), one.isSelected]));
  }

  get progress(): Omit<RedriveProgress, 'type'> {
    const { ranges, unread, withheld } = this.#found;
    const until = ranges.map(({ partition, to }) => `${partition}:${to}`).join();
    return { ...this.#tally.summary, until, unread, withheld };
  }

  /**
   * Counts the records that a run would send, and changes nothing.
   *
   * @throws ConsoleError
   * @throws KafkaError
   */
  async preview(scanner: LogScanner): Promise<void> {
    const ledger = await this.#prepare();
    if (await ledger.exists()) await ledger.load(scanner, false);
    for await (const letters of this.#letters(scanner, ledger)) for (const letter of letters) this.#count(letter);
  }

  /**
   * Sends the selected records that the ledger does not have.
   *
   * @throws ConsoleError
   * @throws KafkaError
   */
  async run(scanner: LogScanner): Promise<void> {
    const ledger = await this.#prepare();
    await ledger.ensure();
    await using sender = new LetterSender(this.#source.view.kafka, ledger, {
      onSent: (letters) => {
        for (const letter of letters) this.#count(letter);
        this.#tally.counts.sent += letters.length;
      },
      onRejected: ({ record }, reason) => this.#tally.reject(record, reason),
    });
    await sender.fence();
    await ledger.load(scanner, true);

    const limits = new Map(this.#request.targets?.map(({ topic, count }) => [topic, count]));
    const isConfirmed = ({ copy: { topic } }: Letter): boolean => {
      const left = limits.get(topic) ?? 0;
      limits.set(topic, left - 1);
      return this.#request.to !== undefined || left > 0;
    };

    for await (const letters of this.#letters(scanner, ledger)) {
      const end = letters.findIndex((letter) => !isConfirmed(letter));
      await sender.send(end < 0 ? letters : letters.slice(0, end), scanner.signal);
      if (end < 0) continue;
      const { record } = letters[end]!;
      const text = `The record at offset ${record.offset} of ${partitionName(record)} and its target were not confirmed.`;
      throw new ConsoleError(409, text, 'Open the preview again, and confirm its targets.');
    }
    // A commit becomes visible a moment after its response. Wait for that, so that the next preview is up to date.
    await ledger.load(scanner, true).catch(() => {});
  }

  async #prepare(): Promise<Ledger> {
    const { view, topic } = this.#source;
    const { to } = this.#request;
    const queue = await describeAuthorized('READ', view, topic);
    if (to !== undefined) this.#targets.set(to, await this.#describe(to));
    this.#found = await listRanges(view, queue, 'earliest', true);
    return new Ledger(view, queue);
  }

  /** Narrows a partition's range to the selection. */
  #selected({ topicId, partition, from, to }: Range): Range {
    const { until, records } = this.#request;
    const end = until === undefined ? to : Math.min(to, parseCursor(until).get(partition) ?? 0);
    if (records === undefined) return { topicId, partition, from, to: end };
    const offsets = records.flatMap((place) => (place.startsWith(`${partition}-`) ? Number(place.split('-')[1]) : []));
    return {
      topicId,
      partition,
      from: Math.max(from, Math.min(...offsets)),
      to: Math.min(end, Math.max(...offsets) + 1),
    };
  }

  async *#letters(scanner: LogScanner, ledger: Ledger): AsyncGenerator<Letter[]> {
    const { counts } = this.#tally;
    const ranges = this.#found.ranges.map((range) => this.#selected(range)).filter(({ from, to }) => from < to);
    counts.total = ranges.reduce((sum, { from, to }) => sum + to - from, 0);

    for (const range of ranges)
      for await (const { records, passed } of scanner.read(this.#source.topic, range)) {
        const letters: Letter[] = [];
        for (const record of records) {
          if (this.#places?.has(`${record.partition}-${record.offset}`) === false) continue;
          if (ledger.has(record)) {
            counts.sentBefore++;
            continue;
          }
          const letter = await this.#address(record);
          if (typeof letter === 'string') this.#tally.reject(record, letter);
          else if (this.#isChosen(letter)) letters.push(letter);
        }
        yield letters;
        counts.scanned += passed;
      }
  }

  /** Returns the record with its copy, or the reason why it cannot be sent. */
  async #address(record: ConsumerRecord): Promise<Letter | string> {
    const origin = originOf(record.headers);
    const to = this.#request.to ?? origin?.topic;
    if (isIncomplete(record.headers)) return 'It was too large for the DLQ, which has only a part of it.';
    if (lacksCopy(record)) return 'It has no copy of the key and value. Open its original, and send that again.';
    if (to === undefined || reasonInvalidTopicName(to) !== null) return 'Its headers name no topic. Choose one.';
    const owner = this.#request.to === undefined ? stateOwnerOf(to) : undefined;
    if (owner !== undefined)
      return `Its headers name ${to}, which by its name is internal to ${owner}. Choose a topic.`;
    if (!this.#targets.has(to)) {
      if (this.#targets.size >= MAX_TARGETS) return `The records name more than ${MAX_TARGETS} topics. Choose one.`;
      this.#targets.set(to, await this.#describe(to).catch(reasonForTarget));
    }

    const target = this.#targets.get(to)!;
    if (typeof target === 'string') return target;
    // The copy loses the headers by which the masks of these topics apply to it.
    const masked = formerTopics(record.headers).find((topic) => !this.#source.masks.allowsCopy(topic, to));
    if (masked !== undefined) return `The topic ${to} would show fields that ${masked} masks.`;
    const home = target.partitions.find(({ partition }) => to === origin?.topic && partition === origin.partition);
    if (home?.leader === null) return `Partition ${home.partition} of ${to} has no leader.`;
    return { record, copy: copyOf(record, to, home?.partition, originalHeaders(record.headers)) };
  }

  async #describe(to: string): Promise<TopicDescription> {
    const { view, masks, topic } = this.#source;
    const target = await describeTarget(view, masks, topic, to);
    if (to === topic || target.isInternal || to.startsWith(LEDGER_PREFIX))
      throw new ConsoleError(400, `Dead letters cannot be sent to ${to}.`, 'Choose another topic.');
    return target;
  }

  #isChosen({ record, copy: { topic } }: Letter): boolean {
    if (this.#choices === undefined) return true;
    const choiceFor = (reason: string | null) => this.#choices!.get(nameOfGroup({ topic, reason }));
    return choiceFor(this.#reasonOf(record)) ?? choiceFor(null) ?? false;
  }

  #reasonOf(record: ConsumerRecord): string {
    const cause = originOf(record.headers)?.cause ?? [];
    return reasonOf(cause.map(({ key, value }) => this.#source.decoder.header(record, key, value).text));
  }

  #count({ record, copy }: Letter): void {
    this.#tally.add(copy.topic, this.#reasonOf(record), copy.partition !== undefined);
  }
}

function reasonForTarget(error: unknown): string {
  if (error instanceof ConsoleError || (error instanceof KafkaError && error.code === 'TOPIC_AUTHORIZATION_FAILED'))
    return error.message;
  throw error;
}
