/**
 * Receives the data of `COPY TO` or `START_REPLICATION`, with backpressure: it pauses the socket while its queue is
 * full.
 */
import type { Submittable, Connection as Wire } from 'pg';
import type { Connection } from './connection.ts';

/**
 * The queue size at which the socket is paused. A larger queue would not help, because the socket buffers already keep
 * the server busy.
 */
const MAX_QUEUED_BYTES = 64 * 1024;

export interface CopyListener<Item> {
  /** Decodes one message. The result must not share memory with `bytes`, because that buffer is reused. */
  decode(bytes: Buffer): Item;
  /** Called when an item is added to an empty queue, and when the command ends. */
  onChange(): void;
}

/** A streaming query, implemented as a `Submittable` of `pg`. The library calls `submit` and the `handle…` methods. */
export class CopyOut<Item> implements Submittable {
  /** The error with which the COPY command failed, if any. */
  error: Error | undefined;
  /** Whether the command has completed or failed. Items may still be queued. */
  hasEnded = false;
  readonly #connection: Connection;
  readonly #sql: string;
  readonly #listener: CopyListener<Item>;
  #items: Item[] = [];
  #queuedBytes = 0;
  #isDiscarding = false;

  /** Starts the COPY command. No query may be pending on the connection. */
  constructor(connection: Connection, sql: string, listener: CopyListener<Item>) {
    this.#connection = connection;
    this.#sql = sql;
    this.#listener = listener;
    connection.client.query(this);
  }

  get isFull(): boolean {
    return this.#queuedBytes >= MAX_QUEUED_BYTES;
  }

  /** Removes and returns all queued items, and resumes the socket if backpressure had paused it. */
  take(): Item[] {
    const items = this.#items;
    if (this.isFull) this.#connection.client.connection.stream.resume();
    this.#items = [];
    this.#queuedBytes = 0;
    return items;
  }

  /** Drops the queued items, and all data that arrives later. */
  discard(): void {
    this.#isDiscarding = true;
    this.take();
  }

  submit(wire: Wire): void {
    wire.query(this.#sql);
  }

  handleCopyData({ chunk }: { chunk: Buffer }, wire: Wire): void {
    if (this.#isDiscarding) return;
    try {
      this.#items.push(this.#listener.decode(chunk));
    } catch (error) {
      // Do not throw: the error would escape from the socket's event handler and crash the process.
      this.#isDiscarding = true;
      this.handleError(error as Error);
      return;
    }
    this.#queuedBytes += chunk.length;
    if (this.isFull) wire.stream.pause();
    if (this.#items.length === 1) this.#listener.onChange();
  }

  handleError(error: Error): void {
    this.error ??= this.#connection.translate(error);
    this.handleReadyForQuery();
  }

  handleReadyForQuery(): void {
    this.hasEnded = true;
    this.#listener.onChange();
  }

  handleCommandComplete(): void {}
  handleRowDescription(): void {}
  handleDataRow(): void {}
}
