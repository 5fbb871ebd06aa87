/**
 * Runs the processes of the bank test: one writes orders, processors execute them in transactions, and an auditor reads
 * the committed entries. They are Java's, except for processors with @skarab/client. Each bank has a BankAudit, which
 * checks their events.
 */
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { KafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { ProgramProcess } from '../program-process.ts';
import { BankAudit } from './bank-audit.ts';
import { parseBankEvent } from './bank-events.ts';
import { BankSlot, type StartProcessor } from './bank-slot.ts';
import { JavaProcess } from './java-process.ts';

export const PARTITIONS = 4;
const ACCOUNTS = 12;
/** Processors per bank; their transactional IDs are BANK-0 and BANK-1. */
export const SLOTS = 2;
const START_TIMEOUT_MS = 60_000;

export interface Bank {
  readonly name: string;
  readonly audit: BankAudit;
  readonly slots: readonly BankSlot[];
}

export interface BanksOptions {
  readonly jvm: KafkaJvm;
  readonly bootstrapServers: string;
  readonly seed: number;
  /** Consumer configurations by bank. */
  readonly banks: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** What the processors use: Java's client, or @skarab/client (../clients/bank-processor.ts). */
  readonly client: 'java' | 'skarab';
}

export class JavaBanks {
  readonly banks: readonly Bank[];
  readonly #t: TestContext;
  readonly #options: BanksOptions;
  #orders: ProgramProcess | undefined;
  #auditor: ProgramProcess | undefined;

  constructor(t: TestContext, options: BanksOptions) {
    this.#t = t;
    this.#options = options;
    this.banks = Object.entries(options.banks).map(([name, settings]) => {
      const words = Object.entries(settings).map(([key, value]) => `${key}=${value}`);
      const startIn = (slot: number): StartProcessor => {
        return (incarnation, listener) => {
          const args = [name, String(slot), String(incarnation), ...words];
          if (options.client === 'java') return this.#start('BankProcessor', args, listener);
          const program = join(import.meta.dirname, '../clients/bank-processor.ts');
          const started = new ProgramProcess(t, process.execPath, [program, options.bootstrapServers, ...args]);
          return Promise.resolve(this.#listen(started, listener));
        };
      };
      const slots = Array.from({ length: SLOTS }, (_, slot) => new BankSlot(startIn(slot)));
      return { name, audit: new BankAudit(), slots };
    });
  }

  /** Starts all processes. */
  async open(): Promise<void> {
    const names = this.banks.map(({ name }) => name);
    const words = [this.#options.seed, PARTITIONS, ACCOUNTS].map(String);
    this.#orders = await this.#startReady('BankOrders', [...words, ...names]);
    this.#auditor = await this.#startReady('BankAuditor', [String(PARTITIONS), ...names]);
    for (const { slots } of this.banks) for (const slot of slots) await slot.start();
  }

  /**
   * Stops writing orders, and waits until all of them are executed and audited.
   *
   * @throws Error after a timeout.
   */
  async settle(withinMs: number): Promise<void> {
    await finish(this.#orders!);
    for (const { name, audit, slots } of this.banks) {
      await this.#auditor!.until(async () => audit.isDone, `all orders of ${name} are executed`, withinMs).catch(
        (cause) => {
          const details = [...audit.violations, ...slots.map(({ output }) => output)].join('\n');
          throw new Error(`${name}, ${audit.orders} orders:\n${details}`, { cause });
        },
      );
    }
  }

  /**
   * Stops all processes cleanly.
   *
   * @throws Error if one fails.
   */
  async close(): Promise<void> {
    for (const { slots } of this.banks) for (const slot of slots) await slot.finish();
    this.#auditor!.send('');
    await finish(this.#auditor!);
  }

  async #startReady(program: string, args: readonly string[]): Promise<ProgramProcess> {
    let isReady = false;
    const process = await this.#start(program, args, (what) => {
      if (what === 'ready') isReady = true;
    });
    await process.until(async () => isReady, `${program} is ready`, START_TIMEOUT_MS);
    return process;
  }

  async #start(program: string, args: readonly string[], listener: (what: string) => void): Promise<ProgramProcess> {
    const { jvm, bootstrapServers } = this.#options;
    const classes = await jvm.compile(join(import.meta.dirname, 'java', `${program}.java`));
    const words = [program, bootstrapServers, ...args];
    return this.#listen(new JavaProcess(this.#t, jvm, 'kafka-run-class', words, classes), listener);
  }

  /** The listener is called with the first word of each line. */
  #listen(process: ProgramProcess, listener: (what: string) => void): ProgramProcess {
    process.onLine((line) => {
      const found = parseBankEvent(line);
      if (found !== undefined) this.banks.find(({ name }) => name === found[0])!.audit.take(found[1]);
      listener(line.split(' ', 1)[0]!);
    });
    return process;
  }
}

async function finish(process: ProgramProcess): Promise<void> {
  const code = await process.finish();
  if (code !== 0) throw new Error(`a process exited with code ${code}\n${process.output}`);
}
