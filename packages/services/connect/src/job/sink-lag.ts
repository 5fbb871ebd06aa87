/** Measures a sink task's lag in time, from the timestamps of the records. */
import { partitionName } from '@skarab/base';
import type { Consumer, ConsumerBatch } from '@skarab/client';
import type { TopicPartition } from '@skarab/connector';
import type { JobScope } from './job-scope.ts';

export class SinkLag {
  /** The timestamps of each partition's latest batch, and whether the task has yet to accept that batch. */
  readonly #batches = new Map<string, { readonly firstMs: number; readonly lastMs: number; isPending: boolean }>();

  constructor(scope: JobScope, consumer: Consumer) {
    const help = 'The age of the oldest record that the task has not accepted';
    scope.addMetric('gauge', 'kafka_connect_sink_task_lag_seconds', help, () => {
      const nowMs = scope.clock.nowMs();
      const lags = consumer.positions().map((position) => this.#lagMs(position, position.lag, nowMs));
      const highestMs = lags.reduce<number>((most, lagMs) => Math.max(most, lagMs ?? 0), 0);
      // An unknown lag must not look like zero. A task without partitions may be waiting for a rebalance.
      const isUnknown =
        lags.length === 0 ||
        lags.length < consumer.assignment.length ||
        lags.includes(undefined) ||
        consumer.unreachable().length > 0;
      return isUnknown && highestMs === 0 ? [] : highestMs / 1000;
    });
  }

  onTaken(batch: ConsumerBatch): void {
    const firstMs = batch.records[0]!.timestamp;
    const lastMs = batch.records.at(-1)!.timestamp;
    this.#batches.set(partitionName(batch), { firstMs, lastMs, isPending: true });
  }

  onDelivered(partition: TopicPartition): void {
    const batch = this.#batches.get(partitionName(partition));
    if (batch !== undefined) batch.isPending = false;
  }

  revoke(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.#batches.delete(partitionName(partition));
  }

  /** For records that have not been read yet, the last accepted record gives an upper bound of their age. */
  #lagMs(partition: TopicPartition, unread: number | undefined, nowMs: number): number | undefined {
    const batch = this.#batches.get(partitionName(partition));
    if (batch?.isPending !== true && unread === 0) return 0;
    if (batch === undefined || batch.firstMs < 0) return undefined;
    return nowMs - (batch.isPending ? batch.firstMs : batch.lastMs);
  }
}
