/**
 * Holds back the records of a task while a serde has yet to confirm what it has serialized.
 *
 * Avro without a schema must serialize at once, even with a schema that the subject of the output does not have yet.
 * It registers that schema meanwhile. If the registry rejects it, consumers must never see those records. So the task
 * stops, and sends them only after the registration. After a rejection, it repeats its work since the last commit, and
 * the serde then fails each such record.
 */
import type { Serde } from '@skarab/client';
import { messageOf, StreamsError } from '../streams-error.ts';
import type { TaskContext } from './task-context.ts';
import type { OutgoingRecord } from './task-ports.ts';

export class UnconfirmedWrites {
  readonly #serdes = new Set<Serde<unknown>>();
  #held: OutgoingRecord[] | undefined;

  /** Call this for each serde with which the task writes. */
  watch(serde: Serde<unknown>): void {
    if (serde.confirmWrites !== undefined) this.#serdes.add(serde);
  }

  /** Returns true if it keeps the record, to send it later. */
  hold(task: TaskContext, record: OutgoingRecord): boolean {
    if (this.#serdes.size === 0) return false;
    this.check(task);
    this.#held?.push(record);
    return this.#held !== undefined;
  }

  /**
   * Stops the task if a confirmation is pending. Call this before the task yields to the event loop, because a value
   * may also have gone into a store. `task` is the context of the last stage.
   */
  check(task: TaskContext): void {
    if (this.#serdes.size === 0 || this.#held !== undefined) return;
    const pending = this.#findPending();
    if (pending.length === 0) return;
    const held: OutgoingRecord[] = [];
    this.#held = held;

    const release = async (): Promise<void> => {
      // The rest of the current record may still start other confirmations.
      await undefined;
      await Promise.all([...pending, ...this.#findPending()]);
      this.#held = undefined;
      for (const record of task.isClosed ? [] : held) {
        const rejection = task.ports.send(record);
        if (rejection !== undefined) throw rejection;
      }
    };
    const toRetriable = (cause: unknown): never => {
      throw new StreamsError('SERDE_NOT_READY', messageOf(cause), { cause, retriable: true });
    };
    task.waitFor(release().catch(toRetriable), 'its results');
  }

  #findPending(): Promise<void>[] {
    return [...this.#serdes].flatMap((serde) => serde.confirmWrites!() ?? []);
  }
}
