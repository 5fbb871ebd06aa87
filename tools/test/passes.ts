/** Remembers which files have passed `test:full` on a commit, so that a run of several hours can be resumed. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { JobResult } from './job-process.ts';

export class Passes {
  readonly #root: string;
  readonly #commit: string | undefined;
  readonly #path: string;

  /** A run with `--timed` checks more, so it has a list of its own. */
  constructor(root: string, isTimed: boolean) {
    this.#root = root;
    this.#commit = cleanCommit(root);
    this.#path = join(root, `.cache/test-passes/${this.#commit}${isTimed ? '-timed' : ''}.txt`);
  }

  read(): Set<string> {
    return new Set(existsSync(this.#path) ? readFileSync(this.#path, 'utf8').match(/.+/g) : []);
  }

  /** A failure withdraws an earlier pass. Skipped tests prevent a pass unless `acceptsSkips` is set. */
  record({ job, counts, failures }: Pick<JobResult, 'job' | 'counts' | 'failures'>, acceptsSkips = false): void {
    if (this.#commit === undefined || cleanCommit(this.#root) !== this.#commit) return;
    const passed = this.read();
    for (const file of job.files) {
      if (failures.length > 0) passed.delete(file);
      else if (acceptsSkips || counts.skipped === 0) passed.add(file);
    }
    mkdirSync(dirname(this.#path), { recursive: true });
    writeFileSync(this.#path, `${[...passed].sort().join('\n')}\n`);
  }

  summary(fileCount: number): string {
    if (this.#commit === undefined) return 'Passes are not recorded, because the working tree has uncommitted changes.';
    return `${this.read().size} of ${fileCount} files have passed on commit ${this.#commit}; see ${this.#path}`;
  }
}

/** Returns undefined if the working tree differs from its commit. */
function cleanCommit(root: string): string | undefined {
  const git = (...args: string[]): string => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim();
  return git('status', '--porcelain') === '' ? git('rev-parse', '--short=12', 'HEAD') : undefined;
}
