/** Tracks how far a task's partitions are behind, and reports the reason when one makes no progress. */
import { partitionName } from '@skarab/base';
import type { Admin } from '@skarab/client';
import type { SourceTaskContext } from '@skarab/connector';
import { fetchOffsets } from '../clients.ts';
import { readsCommitted } from '../core/client-properties.ts';
import type { sourceSettings } from '../core/settings.ts';
import type { MapWriter } from './map-writer.ts';
import type { Blockage, MirroredPartition } from './mirrored-partition.ts';

type Context = SourceTaskContext<typeof sourceSettings>;
type Cause = Blockage['cause'] | 'offline' | 'transaction';

/** The state that the task shows for each cause. FAILED means that an operator must act. */
const STATES: Readonly<Record<Cause, 'RUNNING' | 'FAILED'>> = {
  start: 'RUNNING',
  offline: 'RUNNING',
  unwritable: 'RUNNING',
  transaction: 'RUNNING',
  cycle: 'FAILED',
  unreadable: 'FAILED',
  rejected: 'FAILED',
};
const TIMEOUT_MS = 5000;
/** Open transactions and leader elections are normal, so they count only after this long. */
const STALL_MS = 15_000;
const MAX_REASONS = 10;

export class LagWatch {
  readonly #context: Context;
  readonly #partitions: readonly MirroredPartition[];
  readonly #waits = new Map<
    MirroredPartition,
    { readonly cause: Cause; readonly reason: string; readonly sinceMs: number }
  >();

  constructor(context: Context, partitions: readonly MirroredPartition[]) {
    this.#context = context;
    this.#partitions = partitions;

    const { metrics } = context;
    const read = (valueFor: (partition: MirroredPartition) => number) => () =>
      partitions.map((one) => [{ topic: one.topic, partition: String(one.partition) }, valueFor(one)] as const);
    const prefix = 'kafka_connect_mirror_source_connector';
    metrics.gauge(
      `${prefix}_lag`,
      'Upstream offsets that are not replicated yet',
      read(({ lag }) => lag),
    );
    metrics.gauge(
      `${prefix}_lag_seconds`,
      'How far the copy is behind in time',
      read((one) => this.#lagMsOf(one) / 1000),
    );
    metrics.gauge(
      `${prefix}_replication_latency_ms`,
      'The age of the latest record when the target acknowledged it',
      read(({ latencyMs }) => latencyMs),
    );
    metrics.counter(
      `${prefix}_records_total`,
      'Records replicated to the target',
      read(({ records }) => records),
    );
    metrics.counter(
      `${prefix}_bytes_total`,
      'Bytes replicated to the target',
      read(({ bytes }) => bytes),
    );
  }

  /** The largest lag of a partition, or undefined if that of any partition is unknown. */
  get lagMs(): number | undefined {
    const lagMs = this.#partitions.reduce((most, one) => Math.max(most, this.#lagMsOf(one)), 0);
    return Number.isNaN(lagMs) ? undefined : lagMs;
  }

  /**
   * Looks up the end offsets. That keeps the lag current even while a blocked target stops all fetches, and releases
   * withheld runs.
   */
  async update(source: Admin, map: MapWriter | undefined): Promise<void> {
    const { signal, properties, clock } = this.#context;
    const started = this.#partitions.filter(({ hasStarted }) => hasStarted);
    const lookUp = (isolationLevel: 'read_committed' | 'read_uncommitted') =>
      fetchOffsets(source, 'latest', started, { signal, timeoutMs: TIMEOUT_MS, isolationLevel }).catch(
        () => new Map<string, number>(),
      );

    for (const { withheldRuns } of started) withheldRuns.seal();
    const askedMs = clock.nowMs();
    const ends = await lookUp('read_uncommitted');
    const readableEnds = readsCommitted(properties) && ends.size > 0 ? await lookUp('read_committed') : ends;

    for (const partition of started) {
      const name = partitionName(partition);
      const end = ends.get(name);
      const readableEnd = readableEnds.get(name);
      partition.endOffset = end;
      if (partition.lag === 0) partition.copiedUntilMs = askedMs;
      if (readableEnd !== undefined) map?.release(partition, readableEnd);

      if (end === undefined)
        this.#wait(partition, 'offline', `${name} has no leader that responds in the source, or was deleted.`);
      else if (readableEnd !== undefined && readableEnd < end && readableEnd <= partition.copiedOffset)
        this.#wait(
          partition,
          'transaction',
          `${name} waits for the open transaction at offset ${readableEnd}. kafka-transactions.sh finds its producer.`,
        );
      else this.#waits.delete(partition);
    }
    if (!signal.aborted) this.report();
  }

  report(): void {
    const { clock, reportStall } = this.#context;
    const lasting = [...this.#waits.values()].filter(({ sinceMs }) => clock.monotonicMs() - sinceMs >= STALL_MS);
    const all = [...this.#partitions.flatMap(({ blockage }) => blockage ?? []), ...lasting];

    for (const [cause, state] of Object.entries(STATES)) {
      const reasons = all.filter((one) => one.cause === cause).map(({ reason }) => reason);
      const more =
        reasons.length > MAX_REASONS ? [`The same applies to ${reasons.length - MAX_REASONS} more partitions.`] : [];
      reportStall(cause, [...reasons.slice(0, MAX_REASONS), ...more].join('\n') || undefined, state);
    }
  }

  #wait(partition: MirroredPartition, cause: Cause, reason: string): void {
    if (this.#waits.get(partition)?.reason !== reason)
      this.#waits.set(partition, { cause, reason, sinceMs: this.#context.clock.monotonicMs() });
  }

  #lagMsOf({ lag, copiedUntilMs = Number.NaN }: MirroredPartition): number {
    return lag === 0 ? 0 : this.#context.clock.nowMs() - copiedUntilMs;
  }
}
