/**
 * Holds back the records of a task while a serde has yet to confirm what it has serialized.
 *
 * Avro without a schema must serialize at once, even with a schema that the subject of the output does not have yet.
 * It registers that schema meanwhile. If the registry rejects it, consumers must never see those records. So the task
 * stops, and sends them only after the registration. After a rejection, it repeats its work since the last commit, and
 * the serde then fails each such record.
 */
import { messageOf } from '@skarab/base';
import type { Serde } from '@skarab/client';
import { StreamsError } from '../streams-error.ts';
import type { OutgoingRecord } from './task-ports.ts';

const NONE: readonly never[] = [];

/** Returns the error that makes the runtime repeat the task's work. */
export function toUnconfirmedError(cause: unknown): StreamsError {
  const message = `cannot write with a new schema: ${messageOf(cause)}`;
  return new StreamsError('SERDE_NOT_READY', message, { cause, retriable: true });
}

export class UnconfirmedWrites {
  readonly #serdes = new Set<Serde<unknown>>();
  readonly #held: OutgoingRecord[] = [];

  /** Call this for each serde with which the task writes. */
  watch(serde: Serde<unknown>): void {
    if (serde.confirmWrites !== undefined) this.#serdes.add(serde);
  }

  findPending(): readonly PromiseLike<unknown>[] {
    return this.#serdes.size === 0 ? NONE : [...this.#serdes].flatMap((serde) => serde.confirmWrites!() ?? []);
  }

  /** Returns true if it keeps the record, to be sent later. */
  hold(record: OutgoingRecord): boolean {
    if (this.#held.length === 0 && this.findPending().length === 0) return false;
    this.#held.push(record);
    return true;
  }

  /** Call this only after all confirmations that were pending for these records. */
  takeHeld(): readonly OutgoingRecord[] {
    return this.#held.length === 0 ? NONE : this.#held.splice(0);
  }
}
