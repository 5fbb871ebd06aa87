/**
 * The nodes under test, and what can be observed from outside: their processes, memory and logs.
 */
import { closeSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ProcessCluster } from '../../harness/cluster/process-cluster.ts';
import type { Distribution } from '../../harness/kafka-jvm/jvm.ts';
import { wrapped } from '../durability/limits.ts';
import type { Ports } from './request-sender.ts';

/** Log lines that no request may cause. */
const FAULT =
  /^(?!import).*(handler failed|cannot encode|Uncaught error|TypeError|RangeError|ReferenceError|AssertionError|nhandled|assert:)/;

const LOOP_WATCH = new URL('loop-watch.ts', import.meta.url).href;
const MAX_LINE = 1 << 20;
/** Harmless: the request failed because its response would have been too large. */
const HARMLESS = /cannot be encoded/;
/** Printed by loop-watch.ts. */
const BLOCKED = 'LOOP BLOCKED';
const BLOCKED_FRAMES = 6;
const STACK_LINES = 6;

export class Target {
  readonly cluster: ProcessCluster;
  readonly ports: Ports;
  /** Directory of the scripts that start the nodes. */
  readonly #directory: string;
  readonly #read = new Map<number, number>();

  private constructor(cluster: ProcessCluster, directory: string) {
    this.cluster = cluster;
    this.#directory = directory;
    this.ports = cluster.nodes.map(({ port, controllerPort }) => ({ broker: port!, controller: controllerPort! }));
  }

  static async start(distribution: Distribution, nodes: number, hasThreads = false): Promise<Target> {
    const directory = await mkdtemp(join(tmpdir(), 'skarab-fuzz-'));
    const watched = wrapped(distribution, directory, `export NODE_OPTIONS='--import ${LOOP_WATCH}'`);
    const plans = Array.from({ length: nodes }, (_, i) => ({
      id: i + 1,
      roles: 'broker,controller' as const,
      distribution: watched,
    }));
    try {
      return new Target(await ProcessCluster.start({ nodes: plans, hasThreads }), directory);
    } catch (error) {
      await rm(directory, { recursive: true });
      throw error;
    }
  }

  async end(): Promise<void> {
    await this.cluster.end();
    await rm(this.#directory, { recursive: true });
  }

  /** IDs of nodes that are not running. */
  get ended(): readonly number[] {
    return this.cluster.nodes.filter(({ isRunning }) => !isRunning).map(({ id }) => id);
  }

  /** Returns the resident memory of each running node. */
  residentMiB(): readonly number[] {
    return this.cluster.nodes
      .filter(({ pid }) => pid !== undefined)
      .map(({ pid }) => {
        const status = readFileSync(`/proc/${pid}/status`, 'utf8');
        return Math.round(Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1] ?? 0) / 1024);
      });
  }

  /** Returns the errors that the nodes have logged since the last call, with their stacks. */
  faults(): readonly string[] {
    return this.cluster.nodes.flatMap(({ id, logFile }) => {
      const lines = this.#newLines(id, logFile);
      const faults = lines.flatMap((line, i) => {
        if (line.startsWith(BLOCKED)) return [line.split(' < ').slice(0, BLOCKED_FRAMES).join(' < ')];
        return FAULT.test(line) ? [lines.slice(i, i + STACK_LINES).join('\n')] : [];
      });
      return faults.filter((fault) => !HARMLESS.test(fault));
    });
  }

  /** Returns the end of a node's log. */
  logTail(id: number): string {
    return shortened(readFileSync(this.cluster.node(id).logFile, 'utf8').slice(-MAX_LINE)).slice(-2000);
  }

  #newLines(id: number, file: string): string[] {
    const log = openSync(file, 'r');
    try {
      const from = this.#read.get(id) ?? 0;
      const bytes = Buffer.alloc(fstatSync(log).size - from);
      readSync(log, bytes, 0, bytes.length, from);
      this.#read.set(id, from + bytes.length);
      return shortened(bytes.toString()).split('\n');
    } finally {
      closeSync(log);
    }
  }
}

/** Shortens very long lines, such as bundled source code or a long name in a request. */
const shortened = (text: string): string => text.replace(/^(.{300}).+$/gm, '$1…');
