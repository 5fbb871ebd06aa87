/**
 * A process that reads one partition and remembers every record. It checks that no record changes its offset and that
 * no record is missing.
 */
import { toBytes } from '@skarab/base';
import { EMPTY_BYTES } from '@skarab/protocol';
import { iterateBatches } from '@skarab/records';
import type { Simulation } from '../cluster/simulation.ts';
import { PartitionFetcher } from './partition-fetcher.ts';
import { RunningClient } from './running-client.ts';

export class Reader extends RunningClient {
  /** Values by offset. */
  readonly seen: string[] = [];
  readonly topic: string;
  readonly partition: number;
  readonly #fetcher: PartitionFetcher;

  constructor(simulation: Simulation, process: number, topic: string, partition: number) {
    super(simulation, process);
    this.#fetcher = new PartitionFetcher(this.client.cluster, topic, partition);
    this.topic = topic;
    this.partition = partition;
  }

  protected async run(): Promise<void> {
    while (!this.isStopped) {
      const data = await this.#fetcher.fetch(this.seen.length);
      this.#take(toBytes(data?.records ?? EMPTY_BYTES));
    }
  }

  #take(bytes: Uint8Array): void {
    for (const batch of iterateBatches(bytes)) {
      for (const { offset, value } of batch.records()) {
        if (offset < this.seen.length) continue;
        if (offset > this.seen.length)
          throw new Error(`${this.topic}-${this.partition}: ${offset} follows ${this.seen.length - 1}`);
        this.seen.push(Buffer.from(value!).toString());
      }
    }
  }
}
