/** The tiers of tests, and the rule that gives each test file its tier. CONTRIBUTING.md explains what belongs where. */
import { globSync } from 'node:fs';

export const TIERS = ['quick', 'system', 'interop', 'long'] as const;
export type Tier = (typeof TIERS)[number];

const PATTERNS = ['packages/*/*/{src,test}/**/*.test.ts', '{tools,tests,examples}/**/*.test.ts'];

/**
 * Returns the tier of a test file. The end of its name decides, and otherwise its directory. `path` is relative to the
 * root.
 */
export function tierOf(path: string): Tier {
  if (path.endsWith('.long.test.ts')) return 'long';
  if (path.endsWith('.jvm.test.ts')) return 'interop';
  if (path.endsWith('.system.test.ts')) return 'system';
  return TIERS.find((tier) => path.startsWith(`tests/${tier}/`)) ?? 'quick';
}

/**
 * Returns how much of the machine a file needs. Most light files run their servers inside the test's process, heavy
 * ones start several processes, and exclusive ones need all cores.
 */
export function weightOf(path: string): 'light' | 'heavy' | 'exclusive' {
  if (tierOf(path) === 'long') return 'exclusive';
  return tierOf(path) === 'interop' || /^tests\/(system|interop)\//.test(path) ? 'heavy' : 'light';
}

/** Returns the package of a file, or else its suite, such as `tests/interop/cluster`. Results are reported by group. */
export function groupOf(path: string): string {
  const directories = path.split('/').slice(0, -1);
  return directories.slice(0, /^(packages|tests\/(system|interop))\//.test(path) ? 3 : 2).join('/');
}

/** Returns all test files of the repository, sorted and relative to its root. */
export function testFiles(root: string): string[] {
  return globSync(PATTERNS, { cwd: root, exclude: ['**/node_modules/**'] })
    .map((path) => path.replaceAll('\\', '/'))
    .sort();
}

/**
 * Returns the candidates whose path contains one of the filters, or all candidates if there is no filter. A filter that
 * matches no candidate selects from `others`, so that any file can be run by its name.
 */
export function selectFiles(
  candidates: readonly string[],
  filters: readonly string[],
  others: readonly string[] = [],
): string[] {
  if (filters.length === 0) return [...candidates];
  const selected = filters.flatMap((filter) => {
    const matches = (path: string): boolean => path.includes(filter.replaceAll('\\', '/').replace(/^\.\//, ''));
    return candidates.some(matches) ? candidates.filter(matches) : others.filter(matches);
  });
  return [...new Set(selected)];
}
