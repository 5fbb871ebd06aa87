/**
 * `npm run release:prepare [-- --directory DIR]`: adds to the files of `npm run release` all that names the
 * destinations: the charts with their image, the npm packages with their repository, and the site.
 * publish/README.md lists the variables. The notes are the version's section of the changelog.
 */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { create } from 'tar';
import { buildBundle } from '../build/bundle.ts';
import { dependenciesOf, PROGRAM, PUBLISHED } from '../pack/published.ts';
import { manifestOf, root } from '../pack/workspaces.ts';
import { buildSite } from '../site/site.ts';
import { ENTRY_TIME } from './archive.ts';
import { notesOf } from './changelog.ts';
import { buildCharts } from './charts/charts.ts';
import { writeChecksums } from './checksums.ts';
import { fillPlaceholders, readDestinations } from './publish/destinations.ts';
import type { ReleaseManifest } from './publish/release.ts';

/** Returns a package after the published packages that it needs. */
function withDependencies(name: string): string[] {
  const dependencies = Object.keys(dependenciesOf(name)).filter((other) => other in PUBLISHED);
  return [...dependencies.flatMap(withDependencies), name];
}

const { values } = parseArgs({
  options: { directory: { type: 'string', default: join(root, 'dist', 'release') } },
});
const directory = resolve(values.directory);
const destinations = readDestinations(process.env);
const { version } = manifestOf(PROGRAM);
const notes = notesOf(readFileSync(join(root, 'CHANGELOG.md'), 'utf8'), version, destinations.repository);
const commit = execFileSync('git', ['rev-parse', 'HEAD'], { cwd: root, encoding: 'utf8' }).trim();
const manifestFile = join(directory, 'release.json');
const built: Pick<ReleaseManifest, 'version' | 'images' | 'charts'> = JSON.parse(readFileSync(manifestFile, 'utf8'));
if (built.version !== version || built.images.length === 0)
  throw new Error(`${directory} has no images of ${version}. Run: npm run release`);
using scratch = mkdtempDisposableSync(join(tmpdir(), 'skarab-prepare-'));

console.log(`Building the charts for ${destinations.image}`);
await buildCharts(directory, destinations.image);

console.log('Building the npm packages');
const bundle = join(scratch.path, 'bundle');
const tarballs = join(scratch.path, 'npm');
await buildBundle(bundle);
execFileSync(process.execPath, [join(root, 'tools/pack/main.ts'), tarballs, bundle, destinations.repository]);
const packages = [...new Set(Object.keys(PUBLISHED).flatMap(withDependencies))].map((name) => {
  const { version } = manifestOf(name);
  return { name, version, tarball: `${name.replace('@', '').replace('/', '-')}-${version}.tgz` };
});
for (const { tarball } of packages) copyFileSync(join(tarballs, tarball), join(directory, tarball));

console.log(`Building the site for ${destinations.site}`);
const site = `skarab-${version}-site.tgz`;
const base = new URL(`${destinations.site}/`).pathname;
buildSite(join(scratch.path, 'site'), base, (text) => fillPlaceholders(text, version, destinations));
await create({ file: join(directory, site), cwd: scratch.path, gzip: true, portable: true, mtime: ENTRY_TIME }, [
  'site',
]);

const manifest: ReleaseManifest = { ...built, commit, destinations, notes, packages, site };
writeFileSync(manifestFile, `${JSON.stringify(manifest, null, 2)}\n`);
await writeChecksums(directory);
console.log(directory);
