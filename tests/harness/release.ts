/**
 * Builds release artifacts for tests. Each is built once for a state of the sources, and shared between test processes.
 */
import { createHash } from 'node:crypto';
import { existsSync, globSync, linkSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../tools/pack/workspaces.ts';
import { executableName, type Target, targetNamed } from '../../tools/release/targets.ts';
import { until } from './eventually.ts';

const CACHE = join(root, '.cache', 'release');
const BUILD_TIMEOUT_MS = 1_800_000;
const EXECUTABLE_SOURCES = [
  'package-lock.json',
  'packages/*/*/{package.json,src/**,page/**}',
  'tools/build/*',
  'tools/release/{embedded,executable,mach-o,portable-executable,targets}.ts',
];
const RELEASE_SOURCES = [
  ...EXECUTABLE_SOURCES,
  '{bin,config,tools/release}/**',
  'deploy/{deb,helm,image}/**',
  'NOTICE',
];

function digestOf(patterns: readonly string[]): string {
  const digest = createHash('sha256');
  const files = globSync(patterns, { cwd: root, withFileTypes: true }).filter((file) => file.isFile());
  const paths = files
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => !path.endsWith('.test.ts'));
  for (const path of paths.sort()) digest.update(path).update(readFileSync(path));
  return digest.digest('hex').slice(0, 16);
}

/** Takes the lock unless a live process has it. */
function tryLock(lock: string): boolean {
  const own = `${lock}.${process.pid}`;
  writeFileSync(own, String(process.pid));
  try {
    linkSync(own, lock);
    return true;
  } catch {
    try {
      process.kill(Number(readFileSync(lock, 'utf8')), 0);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ESRCH') rmSync(lock, { force: true });
    }
    return false;
  } finally {
    rmSync(own);
  }
}

/**
 * Returns a directory that `build` has filled, in this process or in another. Do not change its files.
 * It is built again when one of `sources` changes; these are patterns from the root, by default all that a release is
 * made from.
 */
export async function builtOnce(
  name: string,
  build: (directory: string) => Promise<unknown>,
  sources: readonly string[] = RELEASE_SOURCES,
): Promise<string> {
  const home = join(CACHE, name);
  const directory = join(home, digestOf(sources));
  const lock = `${home}.lock`;
  if (existsSync(directory)) return directory;
  mkdirSync(CACHE, { recursive: true });
  await until(() => tryLock(lock), { what: `another process to build ${name}`, timeoutMs: BUILD_TIMEOUT_MS });

  try {
    if (existsSync(directory)) return directory;
    rmSync(home, { recursive: true, force: true });
    mkdirSync(join(home, 'partial'), { recursive: true });
    await build(join(home, 'partial'));
    renameSync(join(home, 'partial'), directory);
    return directory;
  } finally {
    rmSync(lock, { force: true });
  }
}

/** Returns the path of the single executable, by default the one for this machine. */
export async function builtExecutable(target: Target = targetNamed()): Promise<string> {
  const build = async (directory: string): Promise<string> =>
    (await import('../../tools/release/executable.ts')).buildExecutable(target, directory);
  return join(await builtOnce(`executable-${target.name}`, build, EXECUTABLE_SOURCES), executableName(target));
}
