/** The public handle of a running application, and `startStreams`. */
import { ConfigError } from '@skarab/base';
import type { ClientMetric, Cluster } from '@skarab/client';
import type { TaskRole } from '../core/runtime/assignment.ts';
import type { KeyValueReader, Store, VersionedReader, WindowReader } from '../core/state/store-types.ts';
import type { Topology } from '../dsl/topology.ts';
import type { Engine } from '../engines/engine.ts';
import { CLOSE_TIMEOUT_MS, Member } from './member.ts';
import { MemberQuery } from './member-query.ts';
import type { KeyValueQuery, QueryOptions, VersionedQuery, WindowQuery } from './query-types.ts';
import type { RestoreProgress, TaskPhase } from './streams-events.ts';
import { type StreamsOptions, streamsConfig } from './streams-options.ts';

/** The status of a task that is currently assigned to this member. */
export interface TaskStatus {
  /** The task ID: the subtopology and the partition, such as `1_0`. */
  readonly task: string;
  /** Whether the task is active and processes records, or is a standby that only keeps a copy of the state. */
  readonly role: TaskRole;
  /** Whether the task is restoring its state or running. */
  readonly phase: TaskPhase;
  /**
   * The number of offsets that are left: to process in the input topics for a running active task, and otherwise to
   * fetch from the changelogs.
   */
  readonly lag: number;
}

/** One member of a running application; see `startStreams`. It keeps the process alive until it is closed. */
export class Streams implements AsyncDisposable {
  /**
   * Resolves when the application has been closed. Rejects if an error has stopped the application. If nothing awaits
   * this promise, such an error ends the process as an unhandled rejection.
   */
  readonly closed: Promise<void>;
  readonly #member: Member;

  /** @internal Use `startStreams` instead. */
  constructor(member: Member) {
    this.#member = member;
    this.closed = member.ended.then(() => {});
  }

  /**
   * Queries a store that keeps the history of each key.
   *
   * @throws StateError if the application has no such store.
   */
  query<Key, Value>(
    store: Store<VersionedReader<Key, Value>, unknown>,
    options?: QueryOptions,
  ): VersionedQuery<Key, Value>;
  /**
   * Queries a key-value store or a table.
   *
   * @throws StateError if the application has no such store.
   */
  query<Key, Value>(
    store: Store<KeyValueReader<Key, Value>, unknown>,
    options?: QueryOptions,
  ): KeyValueQuery<Key, Value>;
  /**
   * Queries windows or sessions.
   *
   * @throws StateError if the application has no such store.
   */
  query<Key, Value>(store: Store<WindowReader<Key, Value>, unknown>, options?: QueryOptions): WindowQuery<Key, Value>;
  /**
   * Queries a store.
   *
   * @throws StateError if the application has no such store.
   */
  query({ name }: Store<unknown, unknown>, options: QueryOptions = {}): unknown {
    return new MemberQuery(this.#member, name, options);
  }

  /** Returns the status of each task that is currently assigned to this member. */
  tasks(): TaskStatus[] {
    const restores = this.restores();
    return [...this.#member.loop.tasks.values()].map(({ name: task, id: { role }, phase, run }) => {
      const own = restores.filter((restore) => restore.task === task);
      const lag = run?.lag ?? own.reduce((sum, { offset, endOffset }) => sum + endOffset - offset, 0);
      return { task, role, phase, lag };
    });
  }

  /**
   * Returns the progress of each changelog that this member is reading now, whether for a restoring task, a standby or
   * a global table.
   */
  restores(): RestoreProgress[] {
    return this.#member.dependencies.changelogReader.progress;
  }

  /** Returns the current metrics of this member, including the metrics of its producer and consumer. */
  metrics(): ClientMetric[] {
    return this.#member.metrics;
  }

  /**
   * Commits, hands the tasks over as `leaveGroup` says, and writes the state to disk.
   *
   * @throws the error that has ended the application.
   * @throws KafkaError with the code TIMEOUT if the commit takes longer than `timeoutMs`, by default 30 seconds. The
   * next owners of the tasks then repeat the uncommitted work.
   */
  close({ timeoutMs = CLOSE_TIMEOUT_MS }: { readonly timeoutMs?: number } = {}): Promise<void> {
    this.#member.close(timeoutMs);
    return this.closed;
  }

  /** Calls `close` at the end of a block with `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/**
 * Runs a topology as one member of an application. Start more processes with the same `applicationId` to share the
 * work.
 *
 * Resolves once the member has joined its group and all required topics exist. The tasks may still be restoring.
 *
 * @throws ConfigError
 * @throws KafkaError if a topic is missing.
 * @throws KafkaError if the input topics of a join have different partition counts.
 * @throws KafkaError with a `CheckCode` if the offsets and the changelogs do not belong together.
 * @throws KafkaError if the brokers cannot be reached.
 * @throws the signal's abort reason.
 * @example
 * const streams = await startStreams(kafka, app, { applicationId: 'word-count' });
 * process.once('SIGTERM', () => streams.close());
 * await streams.closed;
 */
export function startStreams(kafka: Cluster, topology: Topology, options: StreamsOptions): Promise<Streams> {
  return startWithEngine(kafka, topology, options, undefined);
}

/**
 * Like `startStreams`, but uses the given storage engine. The simulator calls it to keep state across process restarts.
 */
export async function startWithEngine(
  kafka: Cluster,
  topology: Topology,
  options: StreamsOptions,
  engine: Engine | undefined,
): Promise<Streams> {
  if (typeof kafka?.withDefaults !== 'function' || typeof topology?.plan !== 'function')
    throw new TypeError('startStreams takes a Kafka of @skarab/client, a Topology and the options, in this order');

  const config = streamsConfig(options);
  const { applicationId, deadLetters, signal } = config;
  const plan = topology.plan(applicationId);
  if (plan.subtopologies.some(({ sourceTopics }) => sourceTopics.includes(deadLetters!)))
    throw new ConfigError(
      'deadLetters',
      deadLetters!,
      'is an input, so a bad record would go round for ever: choose another topic',
    );

  signal?.throwIfAborted();
  const member = new Member(kafka, plan, config, engine);
  await Promise.race([member.joined, member.ended.then(() => signal?.throwIfAborted())]);
  return new Streams(member);
}
