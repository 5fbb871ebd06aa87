/**
 * A consume-transform-produce process for one partition. It writes its output records and its input position in one
 * transaction, so each input record is processed exactly once, even if the process dies.
 *
 * Its successor uses the same transactional ID, and so fences it.
 */
import { CoordinatorType } from '@skarab/connections';
import { ErrorCode, errorName } from '@skarab/protocol';
import type { Simulation } from '../cluster/simulation.ts';
import { ClientTransactions } from './client-transactions.ts';
import { type CommittedRecord, committedRecords } from './committed-records.ts';
import { CoordinatorClient } from './coordinator-client.ts';
import { GroupOffsets } from './group-offsets.ts';
import { PartitionFetcher, READ_COMMITTED } from './partition-fetcher.ts';
import { RunningClient } from './running-client.ts';
import {
  ProducerFencedError,
  TransactionAbortableError,
  TransactionalProducer,
  type Transactor,
} from './transactional-producer.ts';
import type { TransferTracker } from './transfer-tracker.ts';

export interface Task {
  readonly inputTopic: string;
  readonly inputPartition: number;
  readonly outputTopic: string;
  /** Returns the output records of an input record. */
  readonly process: (value: string) => readonly { readonly partition: number; readonly value: string }[];
}

export interface ProcessorOptions {
  readonly tracker: TransferTracker;
  readonly transactionVersion: number;
  /** Whether the processor uses the producer of @skarab/client instead of the simulation's own producer. */
  readonly usesClient: boolean;
}

/** The coordinator aborts a transaction that takes longer than this. */
const TRANSACTION_TIMEOUT_MS = 5000;
const ABORT_SHARE = 0.2;
const MAX_PAUSE_MS = 100;

export class Processor extends RunningClient {
  /** Offset of the next input record; undefined until the committed position is known. */
  position: number | undefined;
  /** True once this processor's successor exists or is about to start. */
  isSuperseded = false;
  readonly #task: Task;
  readonly #tracker: TransferTracker;
  readonly #producer: Transactor;
  readonly #fetcher: PartitionFetcher;
  readonly #offsets: GroupOffsets;
  readonly #group: string;

  constructor(
    simulation: Simulation,
    process: number,
    task: Task,
    { tracker, transactionVersion, usesClient }: ProcessorOptions,
  ) {
    const { inputTopic, inputPartition } = task;
    super(simulation, process);
    this.#task = task;
    this.#tracker = tracker;
    this.#group = `processors of ${inputTopic}-${inputPartition}`;
    const options = { timeoutMs: TRANSACTION_TIMEOUT_MS, transactionVersion };
    this.#producer = usesClient
      ? new ClientTransactions(this.client.kafka(), this.#group, options)
      : new TransactionalProducer(this.client.cluster, this.#group, options);
    this.#fetcher = new PartitionFetcher(this.client.cluster, inputTopic, inputPartition, READ_COMMITTED);
    const coordinator = new CoordinatorClient(this.client.cluster, CoordinatorType.GROUP, this.#group);
    this.#offsets = new GroupOffsets(coordinator, inputTopic);
  }

  /**
   * Processes records, and starts over if the coordinator aborts a transaction. Ends when a successor has fenced this
   * processor.
   */
  protected async run(): Promise<void> {
    while (!this.isStopped) {
      try {
        await this.#work();
      } catch (error) {
        if (error instanceof TransactionAbortableError) continue;
        if (!(error instanceof ProducerFencedError)) throw error;
        if (this.isSuperseded) return;
      }
    }
  }

  async #work(): Promise<void> {
    const { inputTopic, inputPartition } = this.#task;
    await this.#producer.initialize();
    await this.#findCoordinatorThatWrites();
    const input = `${inputTopic}-${inputPartition}`;
    const atLeast = this.#tracker.committedEnd(input);
    const { errorCode, offset } = await this.#offsets.committed(inputPartition);
    if (errorCode !== ErrorCode.NONE) throw new Error(`position of ${this.#group}: ${errorName(errorCode)}`);

    let committed = Math.max(0, offset);
    if (!this.isSuperseded) this.#tracker.foundPosition(input, committed, atLeast);
    this.position = committed;

    while (!this.isStopped) {
      const data = await this.#fetcher.fetch(this.position);
      if (data === undefined) continue;
      const { records, nextOffset } = committedRecords(data, this.position);
      if (records.length === 0) this.position = nextOffset;
      else {
        if (await this.#transact(records, committed, nextOffset)) committed = nextOffset;
        this.position = committed;
      }
      await this.client.pause(this.simulation.random.int(MAX_PAUSE_MS));
    }
  }

  /**
   * Finds the current group coordinator by sending it a commit. A replaced coordinator may still return old positions
   * until it learns of its successor, but it cannot accept a commit.
   */
  async #findCoordinatorThatWrites(): Promise<void> {
    const errorCode = await this.#offsets.commit(this.#task.inputPartition === 0 ? 1 : 0, 0);
    if (errorCode !== ErrorCode.NONE) throw new Error(`commit to ${this.#group}: ${errorName(errorCode)}`);
  }

  /** Returns true if the transaction was committed. */
  async #transact(records: readonly CommittedRecord[], from: number, to: number): Promise<boolean> {
    const { inputTopic, inputPartition, outputTopic, process } = this.#task;
    const producer = this.#producer;
    await producer.begin();

    const transaction = this.#tracker.begin(`${inputTopic}-${inputPartition}`, from, to);
    const output = records.flatMap(({ value }) => process(value));
    for (const [partition, entries] of Map.groupBy(output, (entry) => entry.partition)) {
      const values = entries.map(({ value }) => `${transaction.id} ${value}`);
      for (const value of values) transaction.written.push(`${outputTopic}-${partition}: ${value}`);
      await producer.send(outputTopic, partition, values);
    }

    await producer.commitOffset(this.#group, inputTopic, inputPartition, to);
    if (this.simulation.random.next() < ABORT_SHARE) {
      await producer.end(false);
      return false;
    }

    transaction.outcome = 'committed or not';
    await producer.end(true);
    transaction.outcome = 'committed';
    return true;
  }
}
