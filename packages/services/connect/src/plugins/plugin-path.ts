/** Finds the npm packages in `plugin.path`, and loads each in a temporary thread to list its plugins. */
import { readdir, readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Clock, ConcurrencyLimit, type Logger, withDeadline } from '@skarab/base';
import { codeOf } from '../core/connect-error.ts';
import type { CatalogueEntry } from '../core/plugin-catalogue.ts';
import { startPluginThread } from './thread-host.ts';

interface Manifest {
  readonly version?: string;
  readonly main?: string;
  readonly exports?: unknown;
  readonly dependencies?: Readonly<Record<string, string>>;
}

const LOAD_TIMEOUT_MS = 60_000;
const THREADS = 4;

/**
 * Returns the plugins in `plugin.path`. A package that fails to load is logged and skipped, so that it does not affect
 * other connectors.
 */
export async function discoverPlugins(
  path: readonly string[],
  clock: Clock,
  logger: Logger,
): Promise<CatalogueEntry[]> {
  const skip = (directory: string) => (error: unknown) => {
    logger.error({ directory, error }, 'cannot load the plugins of a directory of plugin.path');
    return [];
  };
  const directories = await Promise.all(path.map((entry) => findPackages(resolve(entry), logger).catch(skip(entry))));
  const limit = new ConcurrencyLimit(THREADS);
  const found = directories
    .flat()
    .map((directory) => limit.run(() => describe(directory, clock)).catch(skip(directory)));
  return (await Promise.all(found)).flat();
}

/**
 * Returns the package directories for one `plugin.path` entry. The entry may be one of these:
 *
 * - A package.
 * - A directory in which `npm install` was run.
 * - A directory of packages.
 */
async function findPackages(entry: string, logger: Logger): Promise<string[]> {
  const skip = (directory: string): void =>
    logger.info(
      { directory },
      'skipping a part of plugin.path that is not an npm package; Java classes cannot be loaded',
    );
  if (/\.(jar|zip)$/.test(entry)) {
    skip(entry);
    return [];
  }

  const own = await readManifest(entry);
  const names = await readdir(entry);
  if (own !== undefined) {
    if ((own.exports ?? own.main) !== undefined || names.includes('index.js')) return [entry];
    return Object.keys(own.dependencies ?? {}).map((name) => join(entry, 'node_modules', name));
  }

  const packages: string[] = [];
  for (const name of names.sort()) {
    const directory = join(entry, name);
    if (name.startsWith('@')) packages.push(...(await findPackages(directory, logger)));
    else if ((await readManifest(directory)) !== undefined) packages.push(directory);
    else skip(directory);
  }

  return packages;
}

async function readManifest(directory: string): Promise<Manifest | undefined> {
  try {
    return JSON.parse(await readFile(join(directory, 'package.json'), 'utf8'));
  } catch (error) {
    if (codeOf(error) === 'ENOENT' || codeOf(error) === 'ENOTDIR') return undefined;
    throw error;
  }
}

/** Resolves a package's entry point from its `exports`, using the conditions that Node.js applies to an import. */
function entryPointOf(exports: unknown): string | undefined {
  if (typeof exports !== 'object' || exports === null) return typeof exports === 'string' ? exports : undefined;
  const applying = Object.entries(exports).filter(([key]) => /^(\.|node|import|default|\d+)$/.test(key));
  return applying.map(([, target]) => entryPointOf(target)).find(Boolean);
}

async function describe(directory: string, clock: Clock): Promise<CatalogueEntry[]> {
  const { exports, main = 'index.js', version = 'undefined' } = (await readManifest(directory)) ?? {};
  const module = pathToFileURL(join(directory, entryPointOf(exports) ?? main)).href;
  const { calls, end } = startPluginThread({});
  try {
    const described = await withDeadline(clock, LOAD_TIMEOUT_MS, calls.call('describe', module, version), (): never => {
      throw new Error(`${module} has not loaded within ${LOAD_TIMEOUT_MS} ms`);
    });
    return described.map((description) => ({ ...description, plugin: undefined }));
  } finally {
    end();
  }
}
