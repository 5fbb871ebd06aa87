/**
 * `npm run release:publish -- --tag vVERSION [--dry-run] [--directory DIR]`: publishes a prepared release. README.md
 * lists the variables and programs that it needs.
 *
 * This code runs beside the secrets, so it imports no dependency, and works without `npm ci`.
 */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { planDownloads } from './downloads.ts';
import { checkTag } from './github.ts';
import { planImages } from './images.ts';
import { loadCosignKey, loadPgpKey } from './keys.ts';
import { planPackages } from './packages.ts';
import { type Release, readRelease } from './release.ts';
import { planSite } from './site.ts';
import type { Step } from './step.ts';

/** Like `Promise.all`, but waits for all, and reports every failure, so that a maintainer can fix them together. */
async function allOf<const Checks extends readonly Promise<unknown>[]>(checks: Checks) {
  const failures = (await Promise.allSettled(checks)).filter((result) => result.status === 'rejected');
  if (failures.length > 0) throw new Error(failures.map(({ reason }) => reason.message).join('\n\n'));
  return Promise.all(checks);
}

/** Checks all destinations without changing them, and returns the steps that they still need. */
async function plan(release: Release, tag: string | undefined, scratch: string): Promise<Step[]> {
  if (tag !== `v${release.version}`)
    throw new Error(`The release has the version ${release.version}, so --tag must be v${release.version}.`);
  const [pgp, cosign] = await allOf([
    loadPgpKey(scratch),
    loadCosignKey(scratch),
    checkTag(release.destinations, tag, release.commit),
  ]);

  // npm can never take a version back, so its uploads come last.
  const plans = await allOf([
    planDownloads(release, pgp, scratch),
    planImages(release, cosign, scratch),
    planPackages(release, scratch),
    planSite(release, pgp, cosign, scratch),
  ]);
  return [...plans.flatMap(({ uploads }) => uploads), ...plans.flatMap(({ announcements }) => announcements)];
}

const { values } = parseArgs({
  options: {
    tag: { type: 'string' },
    directory: { type: 'string', default: join(import.meta.dirname, '../../../dist/release') },
    'dry-run': { type: 'boolean', default: false },
  },
});
let advice = 'This run has published nothing.';

try {
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'skarab-publish-'));
  console.log('Checking the files, the keys and the destinations');
  const steps = await plan(await readRelease(resolve(values.directory)), values.tag, scratch.path);

  advice = 'The release is incomplete. Repeat the command with the same files; it continues with what is missing.';
  for (const [at, step] of steps.entries()) {
    console.log(`[${at + 1}/${steps.length}] ${step.title}`);
    if (!values['dry-run']) await step.run();
  }

  if (steps.length === 0) console.log(`${values.tag} was already published completely.`);
  else console.log(values['dry-run'] ? 'This was a dry run; it has published nothing.' : `${values.tag} is published.`);
} catch (error) {
  console.error(`${(error as Error).message}\n\n${advice}`);
  process.exitCode = 1;
}
