/**
 * Records the fetch, commit and rebalance metrics of a consumer.
 *
 * Source: org.apache.kafka.clients.consumer.internals (FetchMetricsManager, ConsumerCoordinatorMetrics,
 * KafkaConsumerMetrics), for the names.
 */
import type { TopicPartition } from '@skarab/base';
import { type Counter, recentRate, type Summary } from '@skarab/telemetry';
import type { ClientContext } from '../cluster/client-context.ts';
import type { Delivery } from '../core/consumer/assigned-partition.ts';
import type { Assignment } from '../core/consumer/assignment.ts';
import type { OffsetToCommit } from '../producer/transaction.ts';
import { offsetsCommitted, type PartitionChange, rebalanced, recordsDelivered } from './client-events.ts';
import { StallTelemetry } from './stall-telemetry.ts';

export class ConsumerTelemetry {
  readonly stalls: StallTelemetry;
  readonly #context: ClientContext;
  readonly #groupId: string | undefined;
  readonly #records: Counter;
  readonly #commitMs: Summary;
  readonly #rebalances: Counter;
  readonly #rebalanceMs: Summary;
  /** How long the application has waited for records. */
  #idleMs = 0;

  constructor(context: ClientContext, groupId: string | undefined, assignment: Assignment) {
    const { metrics, clock } = context;
    this.#context = context;
    this.#groupId = groupId;
    this.#records = metrics.counter('fetch.manager.records.consumed');
    this.#commitMs = metrics.distribution('coordinator.commit.latency');
    this.#rebalances = metrics.counter('coordinator.rebalance');
    this.#rebalanceMs = metrics.distribution('coordinator.rebalance.latency');
    metrics.gauge('coordinator.assigned.partitions', () => assignment.size);
    metrics.gauge('fetch.manager.records.lag.max', () => maxLagOf(assignment));
    const idlePerSecond = recentRate(
      () => this.#idleMs,
      () => clock.monotonicMs(),
    );
    metrics.gauge('poll.idle.ratio.avg', () => Math.min(1, idlePerSecond() / 1000));
    this.stalls = new StallTelemetry(context, groupId);
  }

  /**
   * Records a delivery to the application. `idleSinceMs` is when the application began to wait, or undefined if it did
   * not have to wait.
   */
  onDelivered({ partition: { topic, partition }, records }: Delivery, idleSinceMs: number | undefined): void {
    const { length: recordCount } = records;
    const { clock, tracing } = this.#context;
    const idleMs = idleSinceMs === undefined ? 0 : clock.monotonicMs() - idleSinceMs;
    this.#idleMs += idleMs;
    this.#records.add(recordCount);
    tracing?.received(records, this.#groupId, clock.nowMs() - idleMs);
    if (!recordsDelivered.hasSubscribers) return;
    const firstOffset = records[0]!.offset;
    const lastOffset = records.at(-1)!.offset;
    recordsDelivered.publish({ ...this.#source, topic, partition, firstOffset, lastOffset, recordCount });
  }

  /** Measures a commit. Resolves or rejects as `commit` does. */
  async committing(offsets: readonly OffsetToCommit[], commit: Promise<void>): Promise<void> {
    const { clock } = this.#context;
    const startMs = clock.monotonicMs();
    let failure: Error | undefined;
    try {
      await commit;
    } catch (error) {
      failure = error as Error;
      throw error;
    } finally {
      const latencyMs = clock.monotonicMs() - startMs;
      if (failure === undefined) this.#commitMs.observe(latencyMs);
      if (offsetsCommitted.hasSubscribers)
        offsetsCommitted.publish({ ...this.#source, offsets, latencyMs, error: failure });
    }
  }

  onPartitionsChanged(change: PartitionChange, partitions: readonly TopicPartition[]): void {
    if (rebalanced.hasSubscribers) rebalanced.publish({ ...this.#source, change, partitions });
  }

  /** Records a completed rebalance and its duration. */
  onRebalanced(latencyMs: number): void {
    this.#rebalances.add();
    this.#rebalanceMs.observe(latencyMs);
  }

  get #source(): { clientId: string; groupId: string | undefined } {
    return { clientId: this.#context.settings.clientId, groupId: this.#groupId };
  }
}

/** Returns NaN while no lag is known. */
function maxLagOf(assignment: Assignment): number {
  let max = Number.NaN;
  for (const { done, endOffset } of assignment) {
    if (done === undefined || endOffset < 0) continue;
    const lag = Math.max(0, endOffset - done.offset);
    if (!(lag <= max)) max = lag;
  }
  return max;
}
