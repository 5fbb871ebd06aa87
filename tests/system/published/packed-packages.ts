/**
 * Packs the workspaces like a release, and installs the tarballs into separate projects.
 */
import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { TestContext } from 'node:test';
import { dependenciesOf } from '../../../tools/pack/published.ts';
import { runProgram, scratchDirectory } from '../../interop/harness.ts';

export const root = join(import.meta.dirname, '../../..');
const TIMEOUT_MS = 240_000;

/** The npm package that contains the Node binary for this machine. */
export const nodePackage = `node-${process.platform === 'win32' ? 'win' : process.platform}-${process.arch}`;

/** Tarballs, as versions in a manifest, by package name. */
export type Tarballs = Readonly<Record<string, string>>;

/** Packs all packages. */
export async function packPackages(t: TestContext): Promise<Tarballs> {
  const directory = await scratchDirectory(t);
  const bundle = join(directory, 'bundle');
  await runTool('build', bundle);
  const printed = await runTool('pack', join(directory, 'npm'), bundle);
  const paths = printed.trim().split('\n');
  return Object.fromEntries(paths.map((path) => [nameOf(path), `file:${path}`]));
}

/**
 * Returns the tarballs of these packages and of the packages that they need, which no registry has yet. Other names are
 * ignored.
 */
export function select(tarballs: Tarballs, ...names: readonly string[]): Tarballs {
  const withNeeded = (name: string): Tarballs => ({
    [name]: tarballs[name]!,
    ...select(tarballs, ...Object.keys(dependenciesOf(name))),
  });
  return Object.assign({}, ...names.filter((name) => name in tarballs).map(withNeeded));
}

async function runTool(name: string, ...args: readonly string[]): Promise<string> {
  const program = join(root, 'tools', name, 'main.ts');
  const { code, stdout, stderr } = await runProgram(process.execPath, [program, ...args], { timeoutMs: TIMEOUT_MS });
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

/** Returns the package name of a tarball: `skarab-serde-0.1.0.tgz` → `@skarab/serde`. */
function nameOf(tarball: string): string {
  const stem = basename(tarball).replace(/-\d.*$/, '');
  return stem === 'skarab' ? stem : stem.replace('-', '/').replace(/^/, '@');
}

/** Creates a project with these dependencies and files; returns its directory. */
export async function createProject(
  t: TestContext,
  dependencies: Tarballs,
  files: Readonly<Record<string, string>>,
): Promise<string> {
  const project = await scratchDirectory(t);
  await mkdir(project, { recursive: true });
  await writeFile(join(project, 'package.json'), JSON.stringify({ name: 'user', private: true }));
  for (const [name, text] of Object.entries(files)) await writeFile(join(project, name), text);
  await install(project, dependencies);
  return project;
}

/** Installs the dependencies of a project and these others. */
export async function install(project: string, others: Tarballs): Promise<void> {
  const path = join(project, 'package.json');
  const manifest = JSON.parse(await readFile(path, 'utf8'));
  manifest.devDependencies = { ...manifest.devDependencies, ...others };
  await writeFile(path, JSON.stringify(manifest));
  const quiet = ['--no-update-notifier', '--no-audit', '--no-fund'];
  const flags = ['--prefer-offline', '--ignore-scripts', ...quiet, '--prefix', project];
  const { code, stderr } = await runProgram('npm', ['install', ...flags], { timeoutMs: TIMEOUT_MS });
  assert.equal(code, 0, stderr);
}
