/**
 * `npm start`: runs skarab from this checkout without a shell. Like `bin/skarab`, it uses the bundle unless that is
 * stale.
 */
import { globSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../pack/workspaces.ts';

const PAGE_SOURCES = 'packages/services/console/page/**/*.*';

function isStale(built: string, sources: readonly string[]): boolean {
  const changedMs = (path: string): number => statSync(join(root, path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const builtMs = changedMs(built);
  return globSync(sources, { cwd: root }).some((path) => changedMs(path) > builtMs);
}

let launcher = 'dist/launch.mjs';
if (isStale('dist/skarab.mjs', ['packages/*/*/src/**/*.ts', PAGE_SOURCES])) {
  launcher = 'packages/programs/cli/src/launch.ts';
  // A browser cannot run the sources of the console's page.
  if (isStale('packages/services/console/dist/page.json', [PAGE_SOURCES]))
    await (await import('../build/page.ts')).buildPage();
}

// These variables save several megabytes with glibc; bin/skarab explains why.
process.env['MALLOC_ARENA_MAX'] ??= '1';
process.env['MALLOC_TRIM_THRESHOLD_'] ??= '65536';
await import(pathToFileURL(join(root, launcher)).href);
