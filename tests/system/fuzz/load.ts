/**
 * A small application that runs during a campaign: it appends, fetches and commits one record after the other.
 *
 * Each step has a time limit, and in the end every acknowledged record must be readable.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { iterateBatches } from '@skarab/records';
import type { OrdinaryClient } from './ordinary-client.ts';

export const LOAD_TOPIC = 'the-load';
const GROUP = 'the-load-group';
const PAUSE_MS = 50;

export class Load {
  /** The error that stopped the load, if any. */
  fault: string | undefined;
  readonly #client: OrdinaryClient;
  readonly #offsets: number[] = [];
  readonly #stopped: Promise<void>;
  #isStopping = false;

  constructor(client: OrdinaryClient) {
    this.#client = client;
    this.#stopped = this.#run().catch((error: Error) => {
      this.fault = `the load: ${error.message}`;
    });
  }

  get acknowledged(): number {
    return this.#offsets.length;
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.#stopped;
  }

  /**
   * Resolves to the number of acknowledged records.
   *
   * @throws Error if one of them is missing.
   */
  async check(): Promise<number> {
    const found = new Map<number, string>();
    const last = this.#offsets.at(-1) ?? -1;
    for (let offset = 0; offset <= last; ) {
      const bytes = await this.#client.read(LOAD_TOPIC, offset);
      for (const batch of iterateBatches(bytes)) {
        for (const record of batch.records()) found.set(Number(record.offset), Buffer.from(record.value!).toString());
        offset = Number(batch.lastOffset) + 1;
      }
    }
    for (const [i, offset] of this.#offsets.entries()) assert.equal(found.get(offset), `record ${i}`, `at ${offset}`);
    return this.#offsets.length;
  }

  async #run(): Promise<void> {
    while (!this.#isStopping) {
      const offset = await this.#client.write(LOAD_TOPIC, `record ${this.#offsets.length}`);
      this.#offsets.push(offset);
      await this.#client.read(LOAD_TOPIC, offset);
      await this.#client.commit(GROUP, LOAD_TOPIC, offset);
      await sleep(PAUSE_MS);
    }
  }
}
