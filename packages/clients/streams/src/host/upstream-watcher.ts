/** Tells the running tasks how far the writers of their repartition topics have come; see `UpstreamProgress`. */
import { KafkaError, partitionName, sleep } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import { metadataApi, newMetadataRequest, newMetadataRequestTopic } from '@skarab/protocol';
import { UpstreamProgress } from '../core/runtime/upstream-progress.ts';
import type { UpstreamReport } from '../core/task/task-ports.ts';
import type { MemberDependencies } from './member-dependencies.ts';
import type { TaskRun } from './task-run.ts';

/** The limits of the interval between two polls, which otherwise is the commit interval. */
const MIN_INTERVAL_MS = 100;
const MAX_INTERVAL_MS = 1000;
const TIMEOUT_MS = 5000;
/** A watermark that has been held back for this long is reported, and then again at this interval. */
const STALL_MS = 60_000;

export class UpstreamWatcher {
  readonly #dependencies: MemberDependencies;
  readonly #progress: UpstreamProgress;
  readonly #runs: () => readonly TaskRun[];
  /** For each repartition topic, its last watermark and since when that has been held back. */
  readonly #stalls = new Map<string, { readonly watermarkMs: number; readonly sinceMs: number }>();
  #hasFailed = false;

  constructor(dependencies: MemberDependencies, runs: () => readonly TaskRun[]) {
    this.#dependencies = dependencies;
    this.#progress = new UpstreamProgress(dependencies.plan, dependencies.config.partitionIdleMs);
    this.#runs = runs;
  }

  /** Polls until the signal aborts. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { context, config, fail } = this.#dependencies;
    const intervalMs = Math.min(Math.max(config.commitIntervalMs, MIN_INTERVAL_MS), MAX_INTERVAL_MS);
    try {
      while (this.#progress.repartitions.length > 0 && !signal.aborted) {
        await sleep(context.clock, intervalMs, signal);
        if (!signal.aborted) await this.#poll(signal);
      }
    } catch (error) {
      if (!signal.aborted) fail(error);
    }
  }

  async #poll(signal: AbortSignal): Promise<void> {
    const { telemetry, wake } = this.#dependencies;
    const runs = this.#runs().filter(({ timedInputs }) => timedInputs.length > 0);
    if (runs.length === 0) return;
    let reports: Map<string, UpstreamReport[]> | undefined;
    for (const run of runs) run.expectUpstream();

    try {
      reports = await this.#fetchReports([...new Set(runs.flatMap(({ timedInputs }) => timedInputs))], signal);
    } catch (error) {
      if (!(error instanceof KafkaError) || signal.aborted) throw error;
      const message = `windows cannot close, because the progress of upstream tasks is unknown: ${error.message}`;
      if (!this.#hasFailed) telemetry.report({ type: 'waiting', message });
    }

    this.#hasFailed = reports === undefined;
    for (const run of runs) run.setUpstream(reports);
    for (const [topic, [first]] of reports ?? []) this.#reportStall(topic, first!.watermarkMs);
    wake();
  }

  async #fetchReports(repartitions: readonly string[], signal: AbortSignal): Promise<Map<string, UpstreamReport[]>> {
    const { group, inputs, context } = this.#dependencies;
    const { cluster } = inputs.reader.context;
    const topics = this.#progress.topicsFor(repartitions);
    await Promise.all(topics.map((topic) => cluster.leaderOf(topic, 0, TIMEOUT_MS)));
    const places = topics.flatMap((topic) =>
      Array.from({ length: cluster.metadata.partitionCountOf(topic) }, (_, partition) => ({ topic, partition })),
    );

    const limits = { timeoutMs: TIMEOUT_MS, signal };
    const committed = await group.lastCommitted(places, limits);
    const [ends] = await Promise.all([
      inputs.reader.offsetsAt('latest', places, limits, 'read_uncommitted'),
      this.#checkPartitions(topics, places),
    ]);
    const partitions = places.map((place, index) => ({
      ...place,
      committed: committed.get(partitionName(place)),
      endOffset: ends[index]!,
    }));
    const byTopic = Map.groupBy(partitions, ({ topic }) => topic);
    if (byTopic.size < topics.length) throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', 'an input topic is missing');
    return this.#progress.update(context.clock.monotonicMs(), repartitions, (topic) => byTopic.get(topic)!);
  }

  /**
   * Makes sure that no partition was added before the committed offsets were read. A producer may write to it at once,
   * while the group takes seconds to give it a task, and the watermark must wait for those records.
   *
   * @throws KafkaError if the topics have other partitions than `places`, which the next poll then includes.
   */
  async #checkPartitions(topics: readonly string[], places: readonly TopicPartition[]): Promise<void> {
    const { cluster } = this.#dependencies.inputs.reader.context;
    const request = newMetadataRequest({
      topics: topics.map((name) => newMetadataRequestTopic({ name })),
      allowAutoTopicCreation: false,
    });
    const response = await cluster.sendToAny(metadataApi, request, TIMEOUT_MS);
    const known = Map.groupBy(places, ({ topic }) => topic);
    const grown = response.topics.find(({ name, partitions }) => partitions.length > (known.get(name!)?.length ?? 0));
    if (grown === undefined) return;
    await cluster.refreshMetadata();
    throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `${grown.name} has new partitions`);
  }

  #reportStall(topic: string, watermarkMs: number): void {
    const { context, telemetry } = this.#dependencies;
    const nowMs = context.clock.monotonicMs();
    const delay = this.#progress.delays.get(topic);
    const stall = this.#stalls.get(topic);
    if (delay !== undefined && stall?.watermarkMs === watermarkMs) {
      if (nowMs - stall.sinceMs < STALL_MS) return;
      telemetry.report({
        type: 'waiting',
        message: `event time after ${topic} stays at ${watermarkMs}, because ${delay}`,
      });
    }
    this.#stalls.set(topic, { watermarkMs, sinceMs: nowMs });
  }
}
