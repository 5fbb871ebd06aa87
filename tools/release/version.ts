/**
 * `npm run release:version`: raises the versions as the changesets say, and moves their summaries into CHANGELOG.md. It
 * neither commits nor publishes. With `--notes VERSION`, it only prints the section of that version.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { PROGRAM } from '../pack/published.ts';
import { root } from '../pack/workspaces.ts';
import { notesOf, withRelease } from './changelog.ts';

/** The output of `changeset status`. */
interface ReleasePlan {
  readonly changesets: readonly { readonly summary: string }[];
  readonly releases: readonly { readonly name: string; readonly newVersion: string }[];
}

const CHANGELOG = join(root, 'CHANGELOG.md');

function npm(...args: readonly string[]): void {
  execFileSync('npm', args, { cwd: root, stdio: 'inherit' });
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
  npm('install', '--package-lock-only', '--ignore-scripts');
  console.log(`Review and commit the changes, then push the tag v${version}.`);
}

const { notes } = parseArgs({ options: { notes: { type: 'string' } } }).values;
if (notes === undefined) release();
else console.log(notesOf(readFileSync(CHANGELOG, 'utf8'), notes));
