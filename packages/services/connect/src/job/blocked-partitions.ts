/** The partitions that a sink task cannot write at present. They are paused, so that the other partitions continue. */
import { messageOf, partitionName } from '@skarab/base';
import type { Consumer } from '@skarab/client';
import type { TopicPartition } from '@skarab/connector';
import { isRetriable } from '../core/connect-error.ts';
import type { JobScope } from './job-scope.ts';

export interface Blocked extends TopicPartition {
  /** The first offset that the task has not accepted. The consumer has already moved past it. */
  readonly firstOffset: number | undefined;
  error: unknown;
}

const MAX_LISTED = 10;

export class BlockedPartitions {
  readonly #scope: JobScope;
  readonly #consumer: Consumer;
  readonly #blocked = new Map<string, Blocked>();

  constructor(scope: JobScope, consumer: Consumer) {
    this.#scope = scope;
    this.#consumer = consumer;
    scope.onPauseChanged = () => this.#apply();
    if (scope.isPaused) consumer.pause();
    scope.addMetric(
      'gauge',
      'kafka_connect_sink_task_blocked_partitions',
      'Partitions that an error has paused',
      () => this.#blocked.size,
    );
  }

  has(blocked: Blocked): boolean {
    return this.#blocked.get(partitionName(blocked)) === blocked;
  }

  /** Whether a partition of the topic waits for a restart. */
  hasFailed(topic: string): boolean {
    return this.#blocked.values().some((one) => one.topic === topic && !isRetriable(one.error));
  }

  add({ topic, partition }: TopicPartition, firstOffset: number | undefined, error: unknown): Blocked {
    const blocked = { topic, partition, firstOffset, error };
    this.#blocked.set(partitionName(blocked), blocked);
    this.#apply();
    return blocked;
  }

  update(blocked: Blocked, error: unknown): void {
    blocked.error = error;
    this.#report();
  }

  remove(blocked: Blocked): void {
    this.#blocked.delete(partitionName(blocked));
    this.#apply();
  }

  /** Forgets partitions, and moves the consumer back to the records that the task has not accepted. */
  revoke(partitions: readonly TopicPartition[]): void {
    const dropped = partitions.flatMap((one) => this.#blocked.get(partitionName(one)) ?? []);
    if (dropped.length === 0 || this.#scope.signal.aborted) return;
    for (const { topic, partition, firstOffset: offset } of this.#assigned(dropped))
      if (offset !== undefined) this.#consumer.resumeAt({ topic, partition, offset });
    for (const one of dropped) this.#blocked.delete(partitionName(one));
    this.#apply();
  }

  #assigned(among: Iterable<Blocked>): Blocked[] {
    const assigned = new Set(this.#consumer.assignment.map(partitionName));
    return [...among].filter((one) => assigned.has(partitionName(one)));
  }

  #apply(): void {
    if (this.#scope.signal.aborted) return;
    if (this.#scope.isPaused) this.#consumer.pause();
    else {
      this.#consumer.pause(this.#assigned(this.#blocked.values()));
      this.#consumer.resume(this.#consumer.assignment.filter((one) => !this.#blocked.has(partitionName(one))));
    }
    this.#report();
  }

  #report(): void {
    const all = [...this.#blocked.values()];
    const failed = all.filter(({ error }) => !isRetriable(error));
    const lines = [...new Set([...failed, ...all])].slice(0, MAX_LISTED).map(({ topic, partition, error }) => {
      const { cause } = error as Error;
      const outlook = isRetriable(error) ? 'is being retried' : 'has failed, and waits for a restart of the task';
      return `${topic}-${partition} ${outlook}: ${messageOf(error)}${cause === undefined ? '' : `: ${messageOf(cause)}`}`;
    });
    const reason = all.length === 0 ? undefined : [...lines, 'The other partitions continue.'].join('\n');
    this.#scope.stalls.report('partition', reason, failed.length > 0 ? 'FAILED' : 'RUNNING');
  }
}
