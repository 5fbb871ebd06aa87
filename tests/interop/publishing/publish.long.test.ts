// Needs Linux.
/** The rules of `npm run release:publish`, with small releases. new-user.long.test.ts publishes a real one. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { generateKeys, type Rehearsal, startRehearsal } from './rehearsal.ts';
import { writeSmallRelease } from './small-release.ts';

const options = { timeout: 3_600_000 };

interface Packument {
  readonly 'dist-tags': Record<string, string>;
  readonly versions: Record<string, { readonly dist: { readonly integrity: string } }>;
}

/** Returns all that is published, without the times and signatures that differ from run to run. */
async function publishedState({ github, npm, destinations }: Rehearsal) {
  const get = (url: string) => fetch(url, { headers: { accept: 'application/vnd.oci.image.index.v1+json, */*' } });
  const packages: Record<string, { tags: Record<string, string>; versions: string[] }> = {};
  for (const name of ['@skarab/client', 'skarab']) {
    const { 'dist-tags': tags, versions } = (await (await get(`${npm.url}${name}`)).json()) as Packument;
    packages[name] = { tags, versions: Object.values(versions).map(({ dist }) => dist.integrity) };
  }

  const repository = `http://${destinations.image.replace('/', '/v2/')}`;
  const images: Record<string, string> = {};
  for (const tag of ((await (await get(`${repository}/tags/list`)).json()) as { tags: string[] }).tags) {
    const index = await (await get(`${repository}/manifests/${tag}`)).text();
    images[tag] = tag.startsWith('sha256-') ? `${JSON.parse(index).manifests.length} signature` : hash('sha256', index);
  }

  // release.json has the ports of the rehearsal, and SHA256SUMS has its checksum.
  const releases = github.releases.map(({ fields, assets }) => ({
    ...fields,
    assets: Array.from(assets, ([name, { state, content }]) =>
      [name, state, /^(SHA256SUMS|release)/.test(name) ? '' : hash('sha256', content)].join(' '),
    ).sort(),
  }));
  const charts: { version: string; digest: string }[] = parse(`${github.page('charts/index.yaml')}`).entries.skarab;
  return {
    packages,
    provenance: [...npm.provenance.keys()],
    images,
    releases,
    latest: github.latest,
    charts: Object.fromEntries(charts.map(({ version, digest }) => [version, digest])),
    site: github.git('ls-tree', '-r', '--name-only', 'gh-pages'),
    pages: JSON.parse(`${github.page('index.html')}`).description,
  };
}

test(
  'a run that is killed after each write, and repeated, publishes the same as an undisturbed one',
  options,
  async (t) => {
    const undisturbed = await startRehearsal(t);
    if (undisturbed === undefined) return;
    const steps = (await undisturbed.publishAll(await writeSmallRelease(undisturbed, '1.0.0'))).match(/^\[\d+/gm)!;

    const rehearsal = (await startRehearsal(t))!;
    const release = await writeSmallRelease(rehearsal, '1.0.0');
    rehearsal.github.breaksUpload = true;
    const seen = new Set<string>();
    const killAfter = (write: string): boolean => !seen.has(write) && seen.add(write).has(write);
    let last = await rehearsal.publish(release, { killAfter });
    while (last.code === null && seen.size < 2 * steps.length) last = await rehearsal.publish(release, { killAfter });

    t.diagnostic(`${steps.length} steps; killed after:\n${[...seen].join('\n')}`);
    assert.match(last.output, /v1.0.0 was already published completely/);
    assert.deepEqual(last.writes, []);
    assert.ok(seen.size >= steps.length);
    assert.deepEqual(await publishedState(rehearsal), await publishedState(undisturbed));
  },
);

test('releases of several versions', options, async (t) => {
  const rehearsal = await startRehearsal(t);
  if (rehearsal === undefined) return;
  const release = await writeSmallRelease(rehearsal, '1.9.0');
  const assertRejected = async (
    directory: string,
    options: Parameters<Rehearsal['publish']>[1],
    ...errors: RegExp[]
  ) => {
    const { code, output, writes } = await rehearsal.publish(directory, options);
    assert.deepEqual({ code, writes }, { code: 1, writes: [] }, output);
    for (const error of [...errors, /This run has published nothing/]) assert.match(output, error);
  };

  await t.test('a dry run lists the steps, and writes nothing', async () => {
    const { code, output, writes } = await rehearsal.publish(release, { args: ['--dry-run'] });
    assert.deepEqual({ code, writes }, { code: 0, writes: [] }, output);
    assert.match(output, /publish skarab@1.9.0 with the tag latest/);
  });

  await t.test('a wrong tag, a changed file or a missing program stops the run before any write', async () => {
    await assertRejected(release, { args: ['--tag', 'v1.9.1'] }, /--tag must be v1.9.0/);
    await rehearsal.run('sh', '-c', 'mkdir few && for name in node npm sh; do ln -s "$(command -v $name)" few; done');
    const env = { PATH: join(rehearsal.directory, 'few') };
    await assertRejected(release, { env }, /gpg is not on the PATH/, /cosign is not on the PATH/);
    const other = await writeSmallRelease(rehearsal, '1.8.0');
    rehearsal.github.git('tag', '--delete', 'v1.8.0');
    await assertRejected(other, {}, /has no tag v1.8.0/);
    appendFileSync(join(other, 'client.tgz'), 'x');
    await assertRejected(other, {}, /client.tgz is missing or does not match/);
  });

  await t.test('wrong credentials stop the run before any write', async () => {
    const passwords = { GPG_PASSPHRASE: 'wrong', COSIGN_PASSWORD: 'wrong' };
    await assertRejected(release, { env: passwords }, /Bad passphrase/, /cosign public-key .* has failed/);
    const tokens = { NPM_TOKEN: 'wrong', SKARAB_IMAGE_PASSWORD: 'wrong', GH_ENTERPRISE_TOKEN: 'wrong' };
    await assertRejected(release, { env: tokens }, /npm whoami/, /skopeo login/, /Bad credentials/);
    await assertRejected(release, { env: { ACTIONS_ID_TOKEN_REQUEST_URL: '' } }, /id-token: write/);
  });

  await t.test('each npm package has provenance for its tarball and the commit', async () => {
    await rehearsal.publishAll(release);
    const { dsseEnvelope } = JSON.parse(rehearsal.npm.provenance.get('skarab@1.9.0')!);
    const { subject, predicate } = JSON.parse(atob(dsseEnvelope.payload));
    const sha512 = hash('sha512', readFileSync(join(release, 'skarab.tgz')));
    assert.deepEqual(subject, [{ name: 'pkg:npm/skarab@1.9.0', digest: { sha512 } }]);
    assert.equal(
      predicate.buildDefinition.resolvedDependencies[0].digest.gitCommit,
      rehearsal.github.git('rev-parse', 'v1.9.0'),
    );
  });

  await t.test('every destination rejects other content for a published version', async () => {
    const conflicts = ['The download \\S+', 'skarab:1.9.0', '@skarab/client@1.9.0', 'The chart \\S+'];
    const errors = conflicts.map((what) => new RegExp(`${what} is already published with different content`));
    await assertRejected(await writeSmallRelease(rehearsal, '1.9.0', 'other'), {}, ...errors);
  });

  await t.test('a release with other keys or with a moved tag is rejected', async () => {
    const next = await writeSmallRelease(rehearsal, '1.10.0');
    await assertRejected(next, { env: generateKeys(rehearsal.directory, rehearsal.env) }, /signing key is not the one/);
    rehearsal.github.git('tag', '--force', 'v1.10.0', 'gh-pages');
    await assertRejected(next, {}, /The tag v1.10.0 is at/);
  });

  await t.test('latest moves forward, but not back and not to a prerelease; the Helm index keeps all', async () => {
    for (const version of ['1.10.0', '1.9.1', '2.0.0-rc.1'])
      await rehearsal.publishAll(await writeSmallRelease(rehearsal, version));
    assert.match(await rehearsal.publishAll(release), /already published completely/);

    const { packages, images, releases, latest, charts, pages } = await publishedState(rehearsal);
    assert.deepEqual(packages['skarab']!.tags, { latest: '1.10.0', backport: '1.9.1', next: '2.0.0-rc.1' });
    assert.deepEqual([images['latest'], images['latest-minimal']], [images['1.10.0'], images['1.10.0-minimal']]);
    assert.deepEqual([latest, pages], ['v1.10.0', '1.10.0']);
    assert.deepEqual(
      releases.map(({ prerelease }) => prerelease),
      [false, false, false, true],
    );
    assert.deepEqual(Object.keys(charts), ['2.0.0-rc.1', '1.10.0', '1.9.1', '1.9.0']);
  });
});
