/**
 * A bank with two stages of transactional processors, which die at random. The first stage turns orders into transfers
 * between accounts. The second stage turns transfers into statements.
 *
 * Each account is a partition. One transaction contains the debit and the credit of a transfer, and the processor's
 * position in the orders.
 */
import assert from 'node:assert/strict';
import type { Admin } from '../clients/admin.ts';
import { CommittedReader } from '../clients/committed-reader.ts';
import { Processor, type Task } from '../clients/processor.ts';
import { Producer } from '../clients/producer.ts';
import { TransferTracker } from '../clients/transfer-tracker.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { allEqual, areAllDecided, endOf } from '../cluster/validation.ts';
import { PARTITIONS, REPLICATION_FACTOR, TOPIC } from '../scenarios/scenario.ts';
import { FIRST_CLIENT, RECOVERY_MS, type TopicConfigs, type Workload } from './workload.ts';
import { WritingWorkload } from './writing-workload.ts';

export const ACCOUNTS_TOPIC = 'accounts';
const STATEMENTS_TOPIC = 'statements';
const ACCOUNTS = 3;
const MAX_ORDER_PAUSE_MS = 300;
/** Longest lifetime of a processor, and longest time until its successor starts. */
const MAX_LIFETIME_MS = 6000;
const MAX_VACANCY_MS = 2000;

export interface BankOptions {
  /** The transaction version of the cluster. */
  readonly transactionVersion: number;
  /** Whether the processors use the producer of @skarab/client. */
  readonly usesClient?: boolean;
  /**
   * False if wall clocks jump. As in Kafka, coordinators use wall clocks for transaction timeouts. After a jump, a
   * transaction may therefore stay open for hours.
   */
  readonly hasSteadyClocks: boolean;
}

export class Bank extends WritingWorkload implements Workload {
  readonly #options: BankOptions;
  readonly #tracker = new TransferTracker();
  readonly #tasks: readonly Task[];
  readonly #readers: CommittedReader[] = [];
  /** The current processor of each task, and previous ones that may still be running. */
  readonly #processors: Processor[][];
  /** Sum and last offset of the entries of each account that consumers have seen. */
  readonly #accounts = Array.from({ length: ACCOUNTS }, () => ({ sum: 0, lastOffset: -1 }));
  readonly #statements = Array.from({ length: ACCOUNTS }, () => 0);
  #nextProcess = FIRST_CLIENT + 31;
  #isClosing = false;

  constructor(simulation: Simulation, admin: Admin, configs: TopicConfigs, options: BankOptions) {
    super(simulation, admin, configs);
    this.#options = options;
    const transfer: Task['process'] = (order) => this.#transfer(order);

    this.#tasks = [
      ...indexes(PARTITIONS).map((inputPartition) => ({
        inputTopic: TOPIC,
        inputPartition,
        outputTopic: ACCOUNTS_TOPIC,
        process: transfer,
      })),
      ...indexes(ACCOUNTS).map((inputPartition) => ({
        inputTopic: ACCOUNTS_TOPIC,
        inputPartition,
        outputTopic: STATEMENTS_TOPIC,
        process: (value: string) => [{ partition: inputPartition, value: value.slice(value.indexOf(' ') + 1) }],
      })),
    ];

    this.#processors = this.#tasks.map(() => []);
    for (const i of indexes(PARTITIONS))
      this.producers.push(new Producer(simulation, FIRST_CLIENT + 1 + i, TOPIC, i, { maxPauseMs: MAX_ORDER_PAUSE_MS }));

    for (const i of indexes(ACCOUNTS)) {
      const account = this.#accounts[i]!;
      this.#readers.push(
        new CommittedReader(simulation, FIRST_CLIENT + 11 + i, { topic: ACCOUNTS_TOPIC, partition: i }, (record) => {
          this.#tracker.show(`${ACCOUNTS_TOPIC}-${i}`, record.value);
          account.sum += amountOf(record.value);
          account.lastOffset = record.offset;
        }),
        new CommittedReader(simulation, FIRST_CLIENT + 21 + i, { topic: STATEMENTS_TOPIC, partition: i }, (record) => {
          this.#tracker.show(`${STATEMENTS_TOPIC}-${i}`, record.value);
          this.#statements[i]! += amountOf(record.value);
        }),
      );
    }
  }

  override get acknowledged(): number {
    return this.#tracker.committed;
  }

  async open(): Promise<void> {
    for (const [name, partitions] of this.#topics) await this.createTopic(name, partitions);
    for (const client of [...this.producers, ...this.#readers]) client.start();
    for (const task of this.#tasks.keys()) this.#employ(task);
  }

  async close(): Promise<void> {
    const { simulation } = this;
    this.#isClosing = true;
    for (const processor of this.#processors.flat()) processor.kill();
    await this.untilWritesAreAccepted();
    if (this.#options.hasSteadyClocks)
      await simulation.until('no transaction is open', () => areAllDecided(simulation), RECOVERY_MS);
    await this.stopAll('clerks', this.producers);
    const last = this.#tasks.map((_, task) => this.#start(task));
    await simulation.until('all orders are processed', () => this.#isDone(last), RECOVERY_MS);
    await this.stopAll('processors', last);
    await simulation.until('all transactions have ended', () => areAllDecided(simulation), RECOVERY_MS);
    for (const [name, partitions] of this.#topics) await allEqual(simulation, name, partitions, REPLICATION_FACTOR);
    await simulation.until('consumers have read everything', () => this.#isShown(), RECOVERY_MS);
    await this.stopAll('readers', this.#readers);
    this.#check();
  }

  get #topics(): readonly (readonly [string, number])[] {
    return [
      [TOPIC, PARTITIONS],
      [ACCOUNTS_TOPIC, ACCOUNTS],
      [STATEMENTS_TOPIC, ACCOUNTS],
    ];
  }

  #transfer(order: string): { partition: number; value: string }[] {
    const { random } = this.simulation;
    const from = random.int(ACCOUNTS);
    const to = (from + 1 + random.int(ACCOUNTS - 1)) % ACCOUNTS;
    const amount = 1 + random.int(100);
    return [
      { partition: from, value: `${order} ${-amount}` },
      { partition: to, value: `${order} ${amount}` },
    ];
  }

  /**
   * Runs one processor after another for a task. Each processor is either killed, or keeps running while its successor
   * starts.
   */
  #employ(task: number): void {
    if (this.#isClosing) return;
    const { clock, random } = this.simulation;
    const processor = this.#start(task);
    clock.after(random.int(MAX_LIFETIME_MS), () => {
      if (this.#isClosing) return;
      if (random.int(2) === 0) processor.kill();
      clock.after(random.int(MAX_VACANCY_MS), () => this.#employ(task));
    });
  }

  #start(task: number): Processor {
    const processors = this.#processors[task]!;
    for (const before of processors) before.isSuperseded = true;
    const processor = new Processor(this.simulation, this.#nextProcess++, this.#tasks[task]!, {
      tracker: this.#tracker,
      transactionVersion: this.#options.transactionVersion,
      usesClient: this.#options.usesClient === true,
    });
    processors.push(processor);
    processor.start();
    return processor;
  }

  /** True if the processors have reached the ends of their inputs. */
  #isDone(processors: readonly Processor[]): boolean {
    const hasReached = (task: number, offset: number): boolean => (processors[task]!.position ?? 0) > offset;
    return (
      this.producers.every(({ acknowledged }, i) => hasReached(i, acknowledged.at(-1)!.offset)) &&
      this.#accounts.every(({ lastOffset }, i) => hasReached(PARTITIONS + i, lastOffset)) &&
      this.#isShown()
    );
  }

  #isShown(): boolean {
    return this.#readers.every(
      ({ topic, partition, position }) => position >= endOf(this.simulation, topic, partition),
    );
  }

  #check(): void {
    const orders = this.producers.map(
      ({ partition, acknowledged }) => [`${TOPIC}-${partition}`, acknowledged.at(-1)!.offset] as const,
    );
    const accounts = this.#accounts.map(({ lastOffset }, i) => [`${ACCOUNTS_TOPIC}-${i}`, lastOffset] as const);
    this.#tracker.check(new Map([...orders, ...accounts]));
    const sums = this.#accounts.map(({ sum }) => sum);
    assert.equal(
      sums.reduce((total, sum) => total + sum, 0),
      0,
      `the accounts do not sum up to 0: ${sums}`,
    );
    assert.deepEqual(this.#statements, sums, 'the statements match the accounts');
  }
}

function amountOf(value: string): number {
  return Number(value.slice(value.lastIndexOf(' ') + 1));
}

function indexes(length: number): number[] {
  return Array.from({ length }, (_, i) => i);
}
