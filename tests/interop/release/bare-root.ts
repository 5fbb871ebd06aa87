/**
 * A machine without Node: a root directory with the executable, the libraries that it and its addon are linked with,
 * /proc and /tmp. Only root can enter it. For other users, the executable runs from that directory, with an empty
 * environment.
 */
import { execFileSync } from 'node:child_process';
import { copyFileSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { packageDirectory } from '../../../tools/release/locked-package.ts';
import { targetNamed } from '../../../tools/release/targets.ts';
import { builtExecutable } from '../../harness/release.ts';
import { runProgram, scratchDirectory, type ToolResult } from '../harness.ts';
import { ProgramProcess } from '../program-process.ts';

interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  /** The file to run; default: `skarab`. */
  readonly program?: string;
  /** A command outside the root that runs the rest, such as `strace`. */
  readonly wrapper?: readonly string[];
  /** Default: true. */
  readonly hasProc?: boolean;
}

export const canEnterRoot = process.getuid?.() === 0;

export class BareRoot {
  /** The working directory of the executable, so relative paths mean the same inside and outside. */
  readonly path: string;

  private constructor(path: string) {
    this.path = path;
  }

  static async create(t: TestContext): Promise<BareRoot> {
    const [path, executable] = [await scratchDirectory(t), await builtExecutable()];
    copyFileSync(executable, join(path, 'skarab'));
    // The addon also needs librt.
    const addon = globSync(`${packageDirectory(targetNamed().addonPackage)}/*.node`);
    const listed = execFileSync('ldd', [executable, ...addon], { encoding: 'utf8' });
    for (const [library] of listed.matchAll(/\/\S+(?= \(0x)/g)) {
      mkdirSync(dirname(join(path, library)), { recursive: true });
      copyFileSync(library, join(path, library));
    }
    for (const name of ['proc', 'tmp']) mkdirSync(join(path, name));
    return new BareRoot(path);
  }

  /** Writes a file, and returns its name. */
  write(name: string, content: string | Readonly<Record<string, string>>): string {
    const lines =
      typeof content === 'string' ? [content] : Object.entries(content).map((pair) => `${pair.join('=')}\n`);
    mkdirSync(dirname(join(this.path, name)), { recursive: true });
    writeFileSync(join(this.path, name), lines.join(''));
    return name;
  }

  run(args: readonly string[], options: RunOptions = {}): Promise<ToolResult> {
    const [program, ...words] = this.#command(args, options);
    return runProgram(program!, words, { input: options.input ?? '', timeoutMs: 300_000 });
  }

  start(t: TestContext, args: readonly string[], options: RunOptions = {}): ProgramProcess {
    const [program, ...words] = this.#command(args, options);
    return new ProgramProcess(t, program!, words);
  }

  #command(args: readonly string[], options: RunOptions): string[] {
    const { env = {}, program = 'skarab', wrapper = [], hasProc = true } = options;
    const variables = Object.entries({ HOME: '/', ...env }).map((pair) => pair.join('='));
    const enter = ['/usr/bin/unshare', `--root=${this.path}`, ...(hasProc ? ['--mount-proc'] : [])];
    const clean = ['env', '-i', `--chdir=${this.path}`, ...variables];
    return [...wrapper, ...clean, ...(canEnterRoot ? enter : []), `./${program}`, ...args];
  }
}
