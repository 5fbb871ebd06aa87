/**
 * Runs one client on its partitions, and records its acknowledged records, its waits and the records that it stopped
 * retrying.
 */
import { PartitionAccount } from './account.ts';
import { GapMeter } from './gap-meter.ts';
import type { Client, WriterTask } from './writer.ts';

const MAX_REPORTED = 10;

export interface LoadReport {
  readonly client: string;
  readonly acknowledgedRecords: number;
  /** Number of records that the client stopped retrying, or 1 if it failed as a whole. */
  readonly givenUp: number;
  /** The first of these errors, as reported by the client. */
  readonly firstGivenUp: readonly string[];
}

export class ClientLoad {
  readonly #client: Client;
  readonly gaps = new GapMeter();
  /** By partition; their numbers are consecutive. */
  readonly accounts: ReadonlyMap<number, PartitionAccount>;
  readonly #firstGivenUp: string[] = [];
  #givenUp = 0;
  #hasEnded = false;

  constructor(client: Client, topic: string, partitions: readonly number[]) {
    this.#client = client;
    this.accounts = new Map(partitions.map((partition) => [partition, new PartitionAccount(topic, partition)]));
  }

  get name(): string {
    return this.#client.name;
  }

  /** True if every partition has an acknowledged record, or if the client has ended. */
  get hasStarted(): boolean {
    return this.#hasEnded || [...this.accounts.values()].every(({ acknowledged }) => acknowledged > 0);
  }

  /**
   * Produces until the task is stopped.
   *
   * @throws Violation if the cluster loses a record.
   */
  async write(task: Omit<WriterTask, 'partitions' | 'onAcknowledged' | 'onGivenUp'>): Promise<void> {
    try {
      await this.#client.write({
        ...task,
        partitions: [...this.accounts.keys()],
        onAcknowledged: (records) => {
          this.accounts.get(records.partition)!.add(records);
          this.gaps.onAcknowledged(records.partition, performance.now());
        },
        onGivenUp: (what) => {
          this.#givenUp++;
          if (this.#firstGivenUp.length < MAX_REPORTED) this.#firstGivenUp.push(what);
        },
      });
    } finally {
      this.#hasEnded = true;
    }
  }

  report(): LoadReport {
    return {
      client: this.name,
      acknowledgedRecords: [...this.accounts.values()].reduce((sum, { acknowledged }) => sum + acknowledged, 0),
      givenUp: this.#givenUp,
      firstGivenUp: this.#firstGivenUp,
    };
  }
}
