/**
 * Moves the brokers' clock forward, so that tests need not wait for retention or for session and transaction timeouts.
 *
 * Only records, groups, transactions and delayed requests use this clock. Connections, broker heartbeats and
 * replication use real time, so that a jump does not disconnect anything.
 */
import { type Duration, durationMs, keepingAlive, sleep, systemClock } from '@skarab/base';
import type { LocalClient } from '@skarab/broker';
import type { LogManager, PartitionLog } from '@skarab/log';
import {
  describeTransactionsApi,
  listTransactionsApi,
  newDescribeTransactionsRequest,
  newListTransactionsRequest,
} from '@skarab/protocol';
import { waitFor } from '../inspect/waiting.ts';
import type { AdvanceOptions, BrokerClock } from './broker-clock.ts';
import type { GroupMembers } from './group-members.ts';
import type { VirtualClock } from './virtual-clock.ts';

export interface RunningBroker {
  readonly localClient: LocalClient;
  readonly logs: LogManager;
  readonly replicas: {
    all(): Iterable<{ readonly topic: string; readonly isLeader: boolean; readonly log: PartitionLog }>;
  };
}

/** Internal topics of the coordinators. */
const COORDINATOR_TOPICS = new Set(['__consumer_offsets', '__transaction_state', '__share_group_state']);

export class ClockControl implements BrokerClock {
  readonly #clock: VirtualClock;
  readonly #members: GroupMembers;
  readonly #brokers: () => ReadonlyMap<number, RunningBroker>;

  constructor(clock: VirtualClock, members: GroupMembers, brokers: () => ReadonlyMap<number, RunningBroker>) {
    this.#clock = clock;
    this.#members = members;
    this.#brokers = brokers;
  }

  now(): number {
    return this.#clock.nowMs();
  }

  advance(duration: Duration, { keepMembers = true }: AdvanceOptions = {}): Promise<void> {
    const byMs = Math.round(durationMs(duration));
    return keepingAlive(async () => {
      const brokers = [...this.#brokers().values()];
      this.#clock.skip(byMs);
      if (keepMembers) {
        const clients = [...this.#brokers()].map(([id, { localClient }]) => [id, localClient] as const);
        await this.#members.sendHeartbeats(new Map(clients));
      }
      // Pause first. Otherwise, records that were written in the same millisecond as the jump would not be older than
      // their retention after the jump.
      await pause();
      this.#clock.fireOverdue();
      await Promise.all(brokers.map(({ logs }) => logs.deleteExpired()));
      await pause();
      await untilCommitted(brokers);
      await this.#untilTransactionsEnded(brokers);
    });
  }

  async #untilTransactionsEnded(brokers: readonly RunningBroker[]): Promise<void> {
    let open: string[] = [];
    const attempt = async (): Promise<true | undefined> => {
      open = (await Promise.all(brokers.map(({ localClient }) => this.#endingTransactions(localClient)))).flat();
      return open.length === 0 ? true : undefined;
    };
    await waitFor(attempt, {}, (within) => `transactions did not end ${within}: ${open.join(', ')}`);
  }

  /** Returns the IDs of transactions that have timed out or are about to end. */
  async #endingTransactions(client: LocalClient): Promise<string[]> {
    const listed = await client.call(listTransactionsApi, newListTransactionsRequest({ durationFilter: -1n }));
    const transactionalIds = listed?.transactionStates.map(({ transactionalId }) => transactionalId) ?? [];
    if (transactionalIds.length === 0) return [];
    const described = await client.call(describeTransactionsApi, newDescribeTransactionsRequest({ transactionalIds }));
    const isEnding = (state: string, endMs: number): boolean =>
      state.startsWith('Prepare') || (state === 'Ongoing' && endMs <= this.now());
    return (described?.transactionStates ?? [])
      .filter(({ transactionState, transactionStartTimeMs, transactionTimeoutMs }) =>
        isEnding(transactionState, Number(transactionStartTimeMs) + transactionTimeoutMs),
      )
      .map(({ transactionalId }) => transactionalId);
  }
}

function pause(): Promise<void> {
  return sleep(systemClock, 2);
}

/** Resolves once everything that the coordinators have written so far is committed. */
async function untilCommitted(brokers: readonly RunningBroker[]): Promise<void> {
  const written = brokers
    .flatMap(({ replicas }) => [...replicas.all()])
    .filter(({ isLeader, topic }) => isLeader && COORDINATOR_TOPICS.has(topic))
    .map(({ log }) => ({ log, endOffset: log.logEndOffset }));
  const attempt = async () =>
    written.every(({ log, endOffset }) => log.highWatermark >= endOffset) ? true : undefined;
  await waitFor(attempt, {}, (within) => `the coordinators could not commit their records ${within}`);
}
