/**
 * Moves replicas to other log directories and deletes records, using the admin client of @skarab/client. These
 * operations are allowed to fail.
 */
import { type Admin, ClientError } from '@skarab/client';
import type { Simulation } from '../cluster/simulation.ts';
import { SimClient } from './sim-client.ts';

const TIMEOUT_MS = 1000;

export class LogAdmin {
  readonly #simulation: Simulation;
  readonly #admin: Admin;

  constructor(simulation: Simulation, process: number) {
    this.#simulation = simulation;
    this.#admin = new SimClient(simulation, process).kafka().admin({ defaultApiTimeoutMs: TIMEOUT_MS });
  }

  /**
   * Starts to move a broker's replica to another log directory. Resolves with false if the broker refuses or does not
   * respond.
   */
  move(brokerId: number, topic: string, partition: number, logDir: string): Promise<boolean> {
    return succeeds(this.#admin.alterReplicaLogDirs({ brokerId, topic, partition, logDir }));
  }

  /**
   * Deletes the records below an offset. Resolves with true once all replicas have done so, and false if that is
   * unknown.
   */
  async deleteRecords(topic: string, partition: number, before: number): Promise<boolean> {
    // Check for a leader first. Without a leader, no DeleteRecords request is sent, so the deletion must not be
    // recorded as a valid reason for missing records.
    if (!(await succeeds(this.#admin.listOffsets({ topic, partition })))) return false;
    const { deletions } = this.#simulation;
    deletions.onWanted(topic, before);
    const isDone = await succeeds(this.#admin.deleteRecords({ topic, partition, before }));
    if (isDone) deletions.onDone(topic, before);
    return isDone;
  }

  close(): void {
    void this.#admin.close();
  }
}

async function succeeds(call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    if (error instanceof ClientError) return false;
    throw error;
  }
}
