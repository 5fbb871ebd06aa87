/**
 * Computes the watermark of a repartition topic from what the writing tasks have committed, wherever they run.
 *
 * Each task commits the event time of its inputs in the metadata of their offsets, together with the records that it
 * has written up to then. So the topic itself carries nothing but Java's records. For example:
 *
 * 1. The group's offsets say that task 0_0 has come to 10:30, and task 0_1 to 10:05.
 * 2. *After that*, partition 2 of the repartition topic is found to end at offset 900.
 * 3. Once task 1_2 has processed offset 899, it has every record before 10:05.
 */
import { getOrInsert } from '@skarab/base';
import { findTime, readCommitMetadata, TIMED_OFFSET, WATERMARK } from '../formats/commit-metadata.ts';
import { IdleRule } from '../task/idle-rule.ts';
import type { TaskOffset, UpstreamReport } from '../task/task-ports.ts';
import { findTimedRepartitions, type TimedRepartition } from '../topology/lineage.ts';
import type { Plan } from '../topology/plan.ts';

export interface PartitionProgress {
  readonly committed: Pick<TaskOffset, 'offset' | 'metadata'> | undefined;
  /** The high watermark. It must have been read after all committed offsets. */
  readonly endOffset: number;
}

type PartitionsOf = (topic: string) => readonly PartitionProgress[];
type TopicReport = Omit<UpstreamReport, 'endOffset'>;

export class UpstreamProgress {
  /** The repartition topics that have watermarks. */
  readonly repartitions: readonly string[];
  /** For each repartition topic whose watermark is behind its newest records, what holds it back, as a clause. */
  readonly delays: Map<string, string> = new Map();
  readonly #byTopic: ReadonlyMap<string, TimedRepartition>;
  readonly #idleMs: number;
  readonly #rules = new Map<string, IdleRule>();

  constructor(plan: Plan, idleMs: number) {
    this.#byTopic = new Map(findTimedRepartitions(plan).map((each) => [each.topic, each]));
    this.repartitions = [...this.#byTopic.keys()];
    this.#idleMs = idleMs;
  }

  /** Returns the topics about which `update` asks for these repartition topics. */
  topicsFor(repartitions: readonly string[]): string[] {
    const topics = new Set(repartitions);
    for (const topic of topics) for (const input of this.#byTopic.get(topic)?.inputs ?? []) topics.add(input);
    return [...topics];
  }

  /** Returns a report for each partition of each of the repartition topics. */
  update(nowMs: number, repartitions: readonly string[], partitionsOf: PartitionsOf): Map<string, UpstreamReport[]> {
    const reports = new Map<string, TopicReport>();
    const reportOf = (topic: string): TopicReport | undefined => {
      const repartition = this.#byTopic.get(topic);
      return repartition && getOrInsert(reports, topic, () => this.#report(nowMs, repartition, partitionsOf, reportOf));
    };
    return new Map(
      repartitions.map((topic) => [
        topic,
        partitionsOf(topic).map(({ endOffset }) => ({ ...reportOf(topic)!, endOffset })),
      ]),
    );
  }

  #report(
    nowMs: number,
    { topic, inputs, heldName, closingName }: TimedRepartition,
    partitionsOf: PartitionsOf,
    reportOf: (topic: string) => TopicReport | undefined,
  ): TopicReport {
    const writers = inputs.flatMap((input) =>
      partitionsOf(input).map(({ committed, endOffset }, partition) => {
        const times = new Map(readCommitMetadata(committed?.metadata ?? '').times);
        const isAtEnd = committed !== undefined && committed.offset >= endOffset;
        return {
          name: `${input}-${partition}`,
          timeMs: times.get(WATERMARK) ?? -1,
          heldMs: findTime(times, heldName) ?? Number.POSITIVE_INFINITY,
          offset: findTime(times, TIMED_OFFSET) ?? committed?.offset ?? -1,
          isCaughtUp: isAtEnd && reportOf(input)?.isIdle !== false,
          isDone: isAtEnd && findTime(times, closingName) === undefined && reportOf(input)?.isCaughtUp !== false,
        };
      }),
    );

    const results = getOrInsert(this.#rules, topic, () => new IdleRule(this.#idleMs)).apply(nowMs, writers);
    let watermarkMs = Number.POSITIVE_INFINITY;
    let highestMs = -1;
    let delay = '';
    for (const [index, { name, timeMs, heldMs }] of writers.entries()) {
      const inputMs = results[index]!.watermarkMs;
      highestMs = Math.max(highestMs, timeMs);
      if (Math.min(inputMs, heldMs) >= watermarkMs) continue;
      watermarkMs = Math.min(inputMs, heldMs);
      delay =
        heldMs < inputMs ? `the task of ${name} holds results of an open window` : `the task of ${name} is behind`;
    }

    const isIdle =
      results.every((each) => each.isIdle) && writers.every(({ heldMs }) => heldMs === Number.POSITIVE_INFINITY);
    if (watermarkMs < highestMs) this.delays.set(topic, delay);
    else this.delays.delete(topic);
    return { watermarkMs, isCaughtUp: writers.every(({ isDone }) => isDone), isIdle };
  }
}
