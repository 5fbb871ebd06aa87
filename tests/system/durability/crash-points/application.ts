/**
 * Everything that a node under test has to do, in a fixed order, and the checks after a restart.
 */
import { RawClient } from '../../../harness/raw-client/raw-client.ts';
import { AcknowledgedChanges } from '../acknowledged-changes.ts';
import { Bank } from '../bank.ts';
import { createTopics } from '../topics.ts';
import { KeyWorkload } from './key-workload.ts';
import { MoveWorkload } from './move-workload.ts';
import { NumberWorkload } from './number-workload.ts';
import { RecreatedTopicWorkload } from './recreated-topic-workload.ts';
import type { Workload } from './workload.ts';

/** Transactions of both versions, with committed offsets. */
class BankWorkload implements Workload {
  readonly name = 'bank';
  readonly #bank = new Bank(1, 2);
  #isOpen = false;

  async work(client: RawClient, port: number): Promise<void> {
    await this.#bank.open(client);
    this.#isOpen = true;
    const { clerks } = this.#bank;
    const transfers = (): number => clerks.reduce((sum, { outcomes }) => sum + outcomes.length, 0);
    const enough = transfers() + 4;
    await this.#bank.run(port, {
      get stopped() {
        return transfers() >= enough;
      },
    });
    // Leaves a transaction open, which the node must abort.
    await clerks[0]!.begin(client);
    await clerks[0]!.transfer(client);
  }

  async check(client: RawClient): Promise<void> {
    if (!this.#isOpen) return;
    await this.#bank.beginAll(client);
    await this.#bank.audit(client);
  }
}

/** Topics, configurations and committed offsets. */
class ChangesWorkload implements Workload {
  readonly name = 'changes';
  readonly #changes = new AcknowledgedChanges('configured', ['group-1', 'group-2']);
  #isCreated = false;

  async work(client: RawClient, port: number): Promise<void> {
    await createTopics(client, [{ name: 'configured', partitions: 1 }], true);
    this.#isCreated = true;
    const changes = this.#changes;
    const enough = changes.topicCount + 3;
    await changes.run(port, {
      get stopped() {
        return changes.topicCount >= enough;
      },
    });
  }

  async check(client: RawClient): Promise<void> {
    if (this.#isCreated) await this.#changes.verify(client);
  }
}

export class Application {
  readonly #numbers = new NumberWorkload('numbers', ['none', 'lz4', 'gzip'], false);
  readonly #keys: KeyWorkload;
  readonly #workloads: readonly Workload[];

  /** `directories` are the log directories. `waitForCleaner` is called when there is something to compact. */
  constructor(directories: readonly [string] | readonly [string, string], waitForCleaner: () => Promise<void>) {
    this.#keys = new KeyWorkload(waitForCleaner);
    const moves = directories.length === 1 ? [] : [new MoveWorkload(directories, ['numbers', 'trimmed', 'keys'])];
    const trimmed = new NumberWorkload('trimmed', ['none'], true);
    const others = [new BankWorkload(), new ChangesWorkload(), new RecreatedTopicWorkload()];
    this.#workloads = [this.#numbers, trimmed, this.#keys, ...others, ...moves];
  }

  /**
   * Runs all workloads, and some of them again while replicas move. A workload that fails is reported to `onError`; the
   * others continue.
   */
  async work(port: number, onError: (name: string, error: unknown) => void): Promise<void> {
    for (const workload of [...this.#workloads, this.#keys, this.#numbers])
      await this.#with(port, (client) => workload.work(client, port)).catch((error) => onError(workload.name, error));
  }

  /** @throws Error if an acknowledged change is lost. */
  async check(port: number, hasFailed: boolean): Promise<void> {
    await this.#with(port, async (client) => {
      for (const workload of this.#workloads) {
        await workload.check(client, hasFailed).catch((error: unknown) => {
          throw new Error(`${workload.name}: ${error instanceof Error ? error.message : String(error)}`);
        });
      }
    });
  }

  async #with(port: number, run: (client: RawClient) => Promise<void>): Promise<void> {
    const client = await RawClient.connect(port);
    try {
      await run(client);
    } finally {
      client.close();
    }
  }
}
