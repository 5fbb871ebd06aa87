/**
 * Runs one node with at most one fault: formats it, and then starts it, runs the application and stops it, twice or
 * until the fault.
 *
 * Afterwards, the node must start without help, have kept every acknowledged change, and work normally.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../../../harness/eventually.ts';
import { startBrokerProcess } from '../../../harness/kafka-jvm/jvm.ts';
import { type BrokerProcess, type Distribution, skarab } from '../../../harness/raw-client/brokers.ts';
import { isAlive, wrapped } from '../limits.ts';
import { Application } from './application.ts';
import { type CountedCall, type FaultOrder, ORDER_VARIABLE, parseTrace, type Trace } from './fault.ts';

/**
 * `default`: Kafka's intervals, with which checkpoints are old after a crash. `short`: all periodic tasks run several
 * times. `single`: like `short`, but with one directory, whose changes take another path to the disk.
 */
export const INTERVALS = ['default', 'short', 'single'] as const;
export type Intervals = (typeof INTERVALS)[number];

export interface RunPlan {
  readonly intervals: Intervals;
  readonly fault?: FaultOrder['fault'];
}

export interface RunReport {
  readonly calls: readonly CountedCall[];
  readonly faultAt: CountedCall | undefined;
  /** Description of what went wrong, if anything. */
  readonly violation: string | undefined;
}

const SHORT_INTERVALS = {
  'log.initial.task.delay.ms': '100',
  'log.cleaner.backoff.ms': '50',
  'log.retention.check.interval.ms': '100',
  'log.flush.offset.checkpoint.interval.ms': '400',
  'log.flush.start.offset.checkpoint.interval.ms': '400',
  'replica.high.watermark.checkpoint.interval.ms': '300',
  'log.segment.delete.delay.ms': '200',
  'metadata.log.max.record.bytes.between.snapshots': '4000',
  'internal.metadata.log.segment.bytes': '10000',
  'internal.metadata.delete.delay.millis': '200',
};

const FORMAT = ['-t', '5L6g3nShT-eMCtK--X86sw', '--standalone', '--ignore-formatted'];
/** After a disk error, the application may wait forever, so that the node is killed after this time. */
const WORK_WITH_FAILED_DISK_MS = 5000;
const WORK_MS = 60_000;
const CLEANER_MS = 3000;

const PRELOAD = new URL('./preload.ts', import.meta.url).href;

/** Errors of the node are in the report. */
export async function runNode({ intervals, fault }: RunPlan): Promise<RunReport> {
  const directory = mkdtempSync(join(tmpdir(), 'skarab-run-'));
  const run = new NodeRun(directory, intervals, fault);
  try {
    const violation = await run.run().then(
      () => undefined,
      (error: unknown) => (error instanceof Error ? error.message : String(error)),
    );
    return { ...run.trace(), violation };
  } finally {
    await run.end();
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  }
}

class NodeRun {
  readonly #directory: string;
  readonly #intervals: Intervals;
  readonly #faulty: Distribution;
  readonly #application: Application;
  #node: BrokerProcess | undefined;

  constructor(directory: string, intervals: Intervals, fault: FaultOrder['fault']) {
    this.#directory = directory;
    this.#intervals = intervals;
    writeFileSync(this.#traceFile, '');
    const order: FaultOrder = { directory, trace: this.#traceFile, ...(fault && { fault }) };
    const environment = {
      NODE_OPTIONS: `--import ${PRELOAD}`,
      // Without the cache, compiling the preloaded module takes half of each start.
      NODE_COMPILE_CACHE: join(tmpdir(), 'node-compile-cache'),
      [ORDER_VARIABLE]: JSON.stringify(order),
    };
    const exports = Object.entries(environment).map(([name, value]) => `export ${name}='${value}'`);
    this.#faulty = wrapped(skarab, directory, exports.join('\n'));
    this.#application = new Application(this.#directories, () => this.#cleaned());
  }

  async run(): Promise<void> {
    let isFormatted = false;
    for (let round = 0; round < 2 && (await this.#start(this.#faulty, !isFormatted)); round++) {
      isFormatted = true;
      await this.#work();
      await this.#stop();
      if (this.trace().faultAt !== undefined) break;
    }
    const { faultAt } = this.trace();
    await this.#start(skarab, !isFormatted);
    const { port } = this.#node!;
    await this.#application.check(port, faultAt !== undefined);
    await this.#application.work(port, throwError);
    await this.#application.check(port, false);
    await this.#stop();
    this.#checkDirectories();
  }

  trace(): Trace {
    return parseTrace(readFileSync(this.#traceFile, 'utf8'));
  }

  async end(): Promise<void> {
    await this.#node?.kill();
  }

  /**
   * Resolves to true if the node has started.
   *
   * @throws Error if it has not, without a fault.
   */
  async #start(distribution: Distribution, isNew: boolean): Promise<boolean> {
    const [dataDir] = this.#directories;
    const properties = {
      'log.dirs': this.#directories.join(','),
      ...(this.#intervals !== 'default' && SHORT_INTERVALS),
      // The metadata has its own directory, so that the node survives the failure of either log directory.
      ...(this.#intervals === 'short' && { 'metadata.log.dir': join(this.#directory, 'metadata') }),
    };
    try {
      this.#node = await startBrokerProcess(distribution, { dataDir, properties, format: isNew && FORMAT });
      return true;
    } catch (error) {
      if (distribution === skarab || this.trace().faultAt === undefined) throw error;
      return false;
    }
  }

  async #work(): Promise<void> {
    const node = this.#node!;
    const errors: string[] = [];
    const work = this.#application.work(node.port, (name, error) => {
      if (isAlive(node.pid) && this.trace().faultAt === undefined) errors.push(`${name}: ${String(error)}`);
    });
    let isDone = false;
    void work.finally(() => {
      isDone = true;
    });

    const startedAt = performance.now();
    const isLate = (): boolean => {
      const limitMs = this.trace().faultAt === undefined ? WORK_MS : WORK_WITH_FAILED_DISK_MS;
      return performance.now() - startedAt > limitMs;
    };

    await Promise.race([work, until(() => isDone || isLate())]);
    if (!isDone) {
      if (this.trace().faultAt === undefined) errors.push('the application is stuck although there was no fault');
      await node.kill();
    }

    await work;
    if (errors.length > 0) throw new Error(errors.join('; '));
  }

  /** @throws Error if the node had exited before without a fault, or if it does not stop. */
  async #stop(): Promise<void> {
    const node = this.#node!;
    this.#node = undefined;
    if (!isAlive(node.pid) && this.trace().faultAt === undefined)
      throw new Error('the node has exited without a fault');
    await node.stop();
  }

  /** Each partition must have one directory, without leftovers of moves and compactions. */
  #checkDirectories(): void {
    const directories = this.#directories.flatMap((directory) =>
      readdirSync(directory, { withFileTypes: true }).filter((entry) => entry.isDirectory()),
    );
    const names = directories.map(({ name }) => name);
    const stuck = names.filter((name, i) => name.endsWith('-future') || names.indexOf(name) !== i);
    for (const { name, parentPath } of directories)
      stuck.push(...readdirSync(join(parentPath, name)).filter((file) => /\.(cleaned|swap)$/.test(file)));
    if (stuck.length > 0) throw new Error(`left over: ${stuck.join(', ')}`);
  }

  async #cleaned(): Promise<void> {
    if (this.#intervals === 'default') return;
    // After a fault, the cleaner may never run.
    await until(() => this.#directories.some(isCleaned), { timeoutMs: CLEANER_MS }).catch(() => {});
  }

  get #directories(): [string] | [string, string] {
    const first = join(this.#directory, 'a');
    return this.#intervals === 'single' ? [first] : [first, join(this.#directory, 'b')];
  }

  get #traceFile(): string {
    return join(this.#directory, 'trace');
  }
}

function isCleaned(directory: string): boolean {
  try {
    return /^keys 0 [1-9]/m.test(readFileSync(join(directory, 'cleaner-offset-checkpoint'), 'utf8'));
  } catch {
    return false;
  }
}

function throwError(name: string, error: unknown): never {
  throw new Error(`${name} failed: ${error instanceof Error ? error.message : String(error)}`);
}
