/** Publishes the pages, the Helm repository and the public keys, in one commit to the branch of GitHub Pages. */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { addCharts, versionsIn } from './charts.ts';
import { callApi, git } from './github.ts';
import type { CosignKey, PgpKey } from './keys.ts';
import { run } from './programs.ts';
import type { Release } from './release.ts';
import type { Plan, Step } from './step.ts';
import { isLatest, isStable } from './versions.ts';

const BRANCH = 'gh-pages';
/** What new pages leave in the branch. GitHub keeps a custom domain in CNAME. */
const KEPT = ['.git', 'CNAME', 'charts', 'keys'];
const DEPLOY_TIMEOUT_MS = 15 * 60_000;
const POLL_INTERVAL_MS = 2000;
const FETCH_TIMEOUT_MS = 60_000;

/** The manuals and the charts name the site's URL, so it must be the one that serves the branch. */
async function checkPages({ destinations }: Release): Promise<void> {
  const advice = `Set up GitHub Pages to serve the root of the branch ${BRANCH} at ${destinations.site}`;
  const pages = await callApi(destinations, 'pages').catch((error: Error) => {
    throw new Error(`${error.message}\n${advice}.`);
  });
  const { html_url: url, source } = JSON.parse(pages);
  if (url !== `${destinations.site}/` || source?.branch !== BRANCH || source.path !== '/')
    throw new Error(`${advice}. It serves ${source?.branch}:${source?.path} at ${url}.`);
}

/** Users have the published key, so a release that is signed with another one would fail their verification. */
function addKey(directory: string, key: string): void {
  const published = join(directory, basename(key));
  if (existsSync(published) && !readFileSync(published).equals(readFileSync(key))) {
    const advice = `To replace a key on purpose, first remove that file from the branch ${BRANCH}.`;
    throw new Error(`The signing key is not the one that the site has as keys/${basename(key)}. ${advice}`);
  }
  mkdirSync(directory, { recursive: true });
  copyFileSync(key, published);
}

async function replacePages(release: Release, clone: string): Promise<void> {
  for (const name of readdirSync(clone)) if (!KEPT.includes(name)) rmSync(join(clone, name), { recursive: true });
  await run('tar', ['-xzf', join(release.directory, release.site), '-C', clone, '--strip-components=1']);
  writeFileSync(join(clone, '.nojekyll'), '');
}

/** A site that cannot be reached counts as stale, which at worst causes another deployment. */
async function serves(url: string, expected: string): Promise<boolean> {
  const text = fetch(url, { signal: AbortSignal.timeout(FETCH_TIMEOUT_MS) }).then((response) => response.text());
  return (await text.catch(() => undefined)) === expected;
}

async function deploy({ destinations }: Release, url: string, expected: string): Promise<void> {
  // A push with the token of a workflow does not start a deployment.
  await callApi(destinations, 'pages/builds', '--method', 'POST');
  for (const endMs = Date.now() + DEPLOY_TIMEOUT_MS; !(await serves(url, expected)); await sleep(POLL_INTERVAL_MS))
    if (Date.now() > endMs) throw new Error(`${url} is still stale. Look at the deployments of GitHub Pages.`);
}

/** Prepares the commit in a clone below `scratch`, so the steps only have to push it. */
export async function planSite(release: Release, pgp: PgpKey, cosign: CosignKey, scratch: string): Promise<Plan> {
  const { version, destinations } = release;
  const clone = join(scratch, 'site');
  await checkPages(release);
  await git(scratch, 'clone', '--depth=1', '--branch', BRANCH, `${destinations.repository}.git`, clone);
  await git(clone, 'push', '--dry-run');

  for (const key of [pgp.keyring, cosign.publicKey]) addKey(join(clone, 'keys'), key);
  const published = versionsIn(join(clone, 'charts'));
  const isNew = await addCharts(release, join(clone, 'charts'), pgp, scratch);
  // The pages describe the latest release. Until there is one, they describe a prerelease.
  const hasPages = isNew && (isLatest(version, published) || !published.some(isStable));
  if (hasPages) await replacePages(release, clone);

  const announcements: Step[] = [];
  await git(clone, 'add', '--all');
  if ((await git(clone, 'status', '--porcelain')) !== '') {
    await git(clone, 'commit', '--message', `Publish ${version}`);
    const title = `push the charts${hasPages ? ' and the pages' : ''} to the branch ${BRANCH}`;
    announcements.push({ title, run: () => git(clone, 'push') });
  }

  const url = `${destinations.site}/charts/index.yaml`;
  const index = readFileSync(join(clone, 'charts/index.yaml'), 'utf8');
  if (announcements.length > 0 || !(await serves(url, index)))
    announcements.push({ title: `deploy ${destinations.site}`, run: () => deploy(release, url, index) });
  return { uploads: [], announcements };
}
