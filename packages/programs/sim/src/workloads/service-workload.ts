/**
 * Defines the interface for workloads that pass records through a service. It also has helpers that check the order of
 * the records.
 */
import assert from 'node:assert/strict';
import { CommittedReader } from '../clients/committed-reader.ts';
import type { CommittedRecord } from '../clients/committed-records.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { endOf } from '../cluster/validation.ts';
import type { Fleet } from '../services/fleet.ts';
import type { Workload } from './workload.ts';

export interface ServiceWorkload extends Workload {
  readonly fleet: Omit<Fleet, 'call'>;
  /** Starts the processes, and resolves when records flow. Faults may already happen meanwhile. */
  begin(): Promise<void>;
  /** Changes how the service divides its work among tasks or processes, while records keep flowing. */
  redivide(): Promise<void>;
  /** Performs a random action that an operator may perform at any time. */
  meddle(): void;
  /**
   * Waits until all faults have ended and the service has recovered by itself.
   *
   * @throws Error with what is wrong.
   */
  settle(): Promise<void>;
  /** Crashes the systems that the service reads from and writes to. The first cluster is never crashed. */
  crashOtherSystems(downMs: number): void;
}

export const HEARTBEAT_MS = 500;
export const SESSION_MS = 2500;
const READER = 198;
/**
 * The time limit for a service to recover. It is long because of transactions. A dead task's transaction may stay open
 * until its timeout of a minute, and other tasks wait for it.
 */
export const SERVICE_RECOVERY_MS = 120_000;

/**
 * Lets time pass until `mismatch` has reported no problem for `calmMs`.
 *
 * @throws Error with the last reported problem if the wait times out.
 */
export async function untilRight(
  simulation: Simulation,
  mismatch: () => string | undefined,
  calmMs = 0,
): Promise<void> {
  const { clock } = simulation;
  const startMs = clock.monotonicMs();
  for (let wrongMs = startMs; ; await simulation.pass(100)) {
    const wrong = mismatch();
    if (wrong !== undefined) wrongMs = clock.monotonicMs();
    else if (clock.monotonicMs() - wrongMs >= calmMs) return;
    if (wrongMs - startMs > SERVICE_RECOVERY_MS) assert.fail(wrong);
  }
}

/**
 * Waits until no transaction is open, and returns the committed records of each partition. Call this only after all
 * writers have stopped.
 */
export async function readCommitted(
  simulation: Simulation,
  topic: string,
  partitions: number,
  nodes = simulation.nodes,
): Promise<CommittedRecord[][]> {
  const found = Array.from({ length: partitions }, (): CommittedRecord[] => []);
  const readers = found.map(
    (records, partition) =>
      new CommittedReader(simulation, READER, { topic, partition }, (record) => records.push(record), nodes),
  );
  for (const reader of readers) reader.start();
  const isRead = (): boolean =>
    readers.every(({ position, partition }) => position === endOf(simulation, topic, partition));
  await simulation.until(`all transactions in ${topic} have ended`, isRead, SERVICE_RECOVERY_MS);
  for (const reader of readers) reader.kill();
  return found;
}

/**
 * Checks the copies against the source. Without exactly-once, duplicates are allowed, but the first copies must be
 * complete and in order.
 *
 * @throws AssertionError
 */
export function checkCopies(
  what: string,
  found: readonly string[],
  expected: readonly string[],
  isExactlyOnce: boolean,
): void {
  const copies = isExactlyOnce ? found : [...new Set(found)];
  for (let i = 0; i < Math.max(copies.length, expected.length); i++)
    if (copies[i] !== expected[i])
      assert.fail(
        `${what} has ${copies[i] ?? 'nothing'} after ${copies[i - 1] ?? 'its start'}, instead of ${expected[i] ?? 'nothing'}`,
      );
}
