/** Finds the test files that changed files can affect. */
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * The directory of a package, such as `packages/server/log`, with the directories of the packages that it depends on.
 */
export type Dependencies = ReadonlyMap<string, readonly string[]>;

/** Returns the files that differ from a commit, including new ones. */
export function changedFiles(root: string, commit: string): string[] {
  const git = (...args: string[]): string[] => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).split('\n');
  const paths = [...git('diff', '--name-only', commit), ...git('ls-files', '--others', '--exclude-standard')];
  return paths.filter((path) => path !== '');
}

/** Reads the dependencies of the workspace's packages, including those of their tests. */
export function readDependencies(root: string): Dependencies {
  const manifests = globSync('packages/*/*/package.json', { cwd: root }).map((path) => {
    const { name, dependencies, devDependencies } = JSON.parse(readFileSync(join(root, path), 'utf8'));
    return { directory: dirname(path).replaceAll('\\', '/'), name, uses: { ...dependencies, ...devDependencies } };
  });
  return new Map(
    manifests.map(({ directory, uses }) => [
      directory,
      manifests.filter(({ name }) => name in uses).map((used) => used.directory),
    ]),
  );
}

/**
 * Returns the tests that the changed files can affect: those of a changed package and of all packages that depend on
 * it, and those outside of packages. A change of code outside of packages affects all tests, because any of them may
 * use it.
 */
export function affectedTests(
  tests: readonly string[],
  changed: readonly string[],
  dependencies: Dependencies,
): string[] {
  const packageOf = (path: string) => dependencies.keys().find((directory) => path.startsWith(`${directory}/`));
  const code = changed.filter((path) => !path.endsWith('.test.ts') && !path.endsWith('.md'));
  const affected = new Set(code.map(packageOf));
  if (affected.has(undefined)) return [...tests];
  for (const directory of affected) {
    for (const [user, used] of dependencies) if (used.includes(directory!)) affected.add(user);
  }
  if (affected.size > 0) affected.add(undefined);
  return tests.filter((path) => changed.includes(path) || affected.has(packageOf(path)));
}

export interface Commit {
  readonly hash: string;
  readonly files: readonly string[];
}

/** How far the gate looks back. Its budget is usually spent long before. */
const RECENT_COMMITS = 100;

/** Returns the last commits with the files that each has changed, the newest first. */
export function recentCommits(root: string): Commit[] {
  const args = [
    'log',
    `--max-count=${RECENT_COMMITS}`,
    '--topo-order',
    '--no-renames',
    '--name-only',
    '--format=%x00%H',
  ];
  const log = execFileSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 1 << 28 });
  return log
    .split('\0')
    .slice(1)
    .map((entry) => {
      const [hash, ...files] = entry.split('\n').filter((line) => line !== '');
      return { hash: hash!, files };
    });
}
