/**
 * `npm run release:version`: raises the versions as the changesets say, and moves their summaries into CHANGELOG.md. It
 * also updates the version in the manuals and examples. It neither commits nor publishes.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PROGRAM } from '../pack/published.ts';
import { manifestOf, root } from '../pack/workspaces.ts';
import { withRelease, withVersion } from './changelog.ts';

/** The output of `changeset status`. */
interface ReleasePlan {
  readonly changesets: readonly { readonly summary: string }[];
  readonly releases: readonly { readonly name: string; readonly newVersion: string }[];
}

const CHANGELOG = join(root, 'CHANGELOG.md');
/** The files with commands and manifests that name the current version. Benchmarks name the one that they measured. */
const NAMING_THE_VERSION = ['docs', 'deploy', 'examples', 'tests/long/guide-setup.test.ts', ':!*benchmarks*'];

function npm(...args: readonly string[]): void {
  execFileSync('npm', args, { cwd: root, stdio: 'inherit' });
}

function updateManuals(version: string): void {
  const previous = manifestOf(PROGRAM).version;
  const found = execFileSync('git', ['grep', '-lIF', previous, '--', ...NAMING_THE_VERSION], { cwd: root });
  for (const file of found.toString().trim().split('\n'))
    writeFileSync(join(root, file), withVersion(readFileSync(join(root, file), 'utf8'), previous, version));
}

function release(): void {
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'skarab-release-'));
  const planFile = join(scratch.path, 'plan.json');
  npm('exec', '--no', '--', 'changeset', 'status', '--output', planFile);
  const { changesets, releases } = JSON.parse(readFileSync(planFile, 'utf8')) as ReleasePlan;
  const version = releases.find(({ name }) => name === PROGRAM)?.newVersion;
  if (version === undefined)
    throw new Error(`A release is named after the version of ${PROGRAM}, so add a changeset for it: npx changeset`);
  npm('exec', '--no', '--', 'changeset', 'version');
  const summaries = changesets.map(({ summary }) => summary).filter((summary) => summary !== '');
  writeFileSync(CHANGELOG, withRelease(readFileSync(CHANGELOG, 'utf8'), version, summaries));
  updateManuals(version);
  npm('install', '--package-lock-only', '--ignore-scripts');
  console.log(`Review and commit the changes, then push the tag v${version}.`);
}

release();
