/**
 * Runs Kafka's command-line tools one after the other in a single JVM, so that a call takes tens of milliseconds.
 *
 * java/ToolServer.java is the program in the JVM. A call that times out kills the JVM, and the next call starts another
 * one. Tools that run until they receive a signal do not work here, nor do the verifiable clients, which finish in JVM
 * shutdown hooks.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createInterface, type Interface } from 'node:readline';
import type { ToolResult } from './program.ts';

export interface ToolCallOptions {
  readonly input?: string | Uint8Array;
  readonly timeoutMs?: number;
}

interface Running {
  readonly child: ChildProcessWithoutNullStreams;
  readonly lines: Interface;
}

export class ToolServer {
  readonly #jvm: { bin(name: string): string };
  #running: Running | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(jvm: { bin(name: string): string }) {
    this.#jvm = jvm;
  }

  /**
   * Runs a tool by the name of its script, such as `tool('topics', ['--list', …])`.
   *
   * @throws Error after a timeout, by default 30 s.
   */
  tool(name: string, args: readonly string[], options: ToolCallOptions = {}): Promise<ToolResult> {
    const mainClass = mainClassOf(this.#jvm.bin(name));
    const words = [options.input ?? '', mainClass, ...args].map(encode).join(' ');
    const call = this.#last.then(() => this.#call(words, `${name} ${args.join(' ')}`, options.timeoutMs ?? 30_000));
    this.#last = call.catch(() => {});
    return call;
  }

  /** Kills the JVM. */
  close(): void {
    this.#running?.child.kill('SIGKILL');
    this.#running = undefined;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #call(words: string, shown: string, timeoutMs: number): Promise<ToolResult> {
    const { child, lines } = this.#start();

    return new Promise((resolve, reject) => {
      const settle = (action: () => void): void => {
        clearTimeout(timer);
        lines.off('line', onLine);
        child.off('close', onClose);
        action();
      };

      const onLine = (line: string): void => settle(() => resolve(decodeResult(line)));
      const onClose = (): void => {
        this.#running = undefined;
        settle(() => reject(new Error(`the JVM exited while it ran: ${shown}`)));
      };

      const timer = setTimeout(() => {
        this.close();
        settle(() => reject(new Error(`took longer than ${timeoutMs} ms: ${shown}`)));
      }, timeoutMs);
      lines.once('line', onLine);
      child.once('close', onClose);
      child.stdin.write(`${words}\n`);
    });
  }

  #start(): Running {
    if (this.#running !== undefined) return this.#running;
    const args = ['-Djava.security.manager=allow', 'ToolServer'];
    const child = spawn(this.#jvm.bin('kafka-run-class'), args, { stdio: 'pipe' });
    child.stderr.resume();
    child.stdin.on('error', () => {});
    this.#running = { child, lines: createInterface(child.stdout) };
    return this.#running;
  }
}

/** Reads the main class from a script, whose last line ends in `--kind=tool some.Class "$@"`. */
function mainClassOf(wrapper: string): string {
  const name = / --kind=\w+ (\S+) "\$@"/.exec(readFileSync(wrapper, 'utf8'))?.[1];
  if (name === undefined) throw new Error(`no main class in ${wrapper}`);
  return name;
}

function encode(word: string | Uint8Array): string {
  return word.length === 0 ? '.' : Buffer.from(word as string).toString('base64');
}

function decodeResult(line: string): ToolResult {
  const [code = '', stdout = '', stderr = ''] = line.split(' ');
  const text = (word: string): string => (word === '.' ? '' : Buffer.from(word, 'base64').toString());
  return { code: Number(code), stdout: text(stdout), stderr: text(stderr) };
}
