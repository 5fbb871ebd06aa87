/** The tiers of tests, and the rule that gives each test file its tier. CONTRIBUTING.md explains what belongs where. */
import { globSync } from 'node:fs';

export const TIERS = ['quick', 'system', 'interop', 'long'] as const;
export type Tier = (typeof TIERS)[number];

const PATTERNS = ['packages/*/*/{src,test}/**/*.test.ts', '{tools,tests,examples}/**/*.test.ts'];

/** Returns the tier of a test file. The end of its name decides, and otherwise its directory. `path` is relative to the root. */
export function tierOf(path: string): Tier {
  if (path.endsWith('.long.test.ts')) return 'long';
  if (path.endsWith('.jvm.test.ts')) return 'interop';
  if (path.endsWith('.system.test.ts')) return 'system';
  return TIERS.find((tier) => path.startsWith(`tests/${tier}/`)) ?? 'quick';
}

/** Returns all test files of the repository, sorted and relative to its root. */
export function testFiles(root: string): string[] {
  return globSync(PATTERNS, { cwd: root, exclude: ['**/node_modules/**'] })
    .map((path) => path.replaceAll('\\', '/'))
    .sort();
}

/**
 * Returns the files of a tier whose path contains one of the filters, or all of them if there is no filter. A filter that matches no file of the
 * tier selects from all tiers, so that any file can be run by its name. The tier `long` repeats all others, with limits on wall time and a live JVM.
 */
export function selectFiles(files: readonly string[], tier: Tier, filters: readonly string[]): string[] {
  const ofTier = files.filter((path) => tier === 'long' || tierOf(path) === tier);
  if (filters.length === 0) return ofTier;
  const selected = filters.flatMap((filter) => {
    const matches = (path: string): boolean => path.includes(filter.replace(/^\.\//, ''));
    return ofTier.some(matches) ? ofTier.filter(matches) : files.filter(matches);
  });
  return [...new Set(selected)];
}
