/**
 * A process that reads the committed records of one partition and passes them to a callback.
 */
import type { Simulation } from '../cluster/simulation.ts';
import { type CommittedRecord, committedRecords } from './committed-records.ts';
import { PartitionFetcher, READ_COMMITTED } from './partition-fetcher.ts';
import { RunningClient } from './running-client.ts';

export class CommittedReader extends RunningClient {
  readonly topic: string;
  readonly partition: number;
  /** Offset of the next fetch. */
  position = 0;
  readonly #fetcher: PartitionFetcher;
  readonly #onRecord: (record: CommittedRecord) => void;

  constructor(
    simulation: Simulation,
    process: number,
    { topic, partition }: { readonly topic: string; readonly partition: number },
    onRecord: (record: CommittedRecord) => void,
    nodes = simulation.nodes,
  ) {
    super(simulation, process, nodes);
    this.#fetcher = new PartitionFetcher(this.client.cluster, topic, partition, READ_COMMITTED);
    this.#onRecord = onRecord;
    this.topic = topic;
    this.partition = partition;
  }

  protected async run(): Promise<void> {
    while (!this.isStopped) {
      const data = await this.#fetcher.fetch(this.position);
      if (data === undefined) continue;
      const { records, nextOffset } = committedRecords(data, this.position);
      for (const record of records) this.#onRecord(record);
      this.position = nextOffset;
    }
  }
}
