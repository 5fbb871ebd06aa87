/**
 * `npm run release`: builds the files of a release. It neither raises versions (version.ts) nor publishes. README.md
 * lists the files.
 *
 * Options:
 *   --directory DIR   the output, whose files of an earlier release are deleted; default: dist/release
 *   --target NAME     such as linux-x64; may be repeated; default: all
 *   --gzip-level N    from 0 (stored) to 9; default: 6
 *   --debian-packages DIR   the base of the images, from image/download-packages; default: the newest packages are downloaded
 *   --no-images       for a machine without Debian's apt
 */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { PROGRAM } from '../pack/published.ts';
import { LEGAL_FILES, manifestOf, root } from '../pack/workspaces.ts';
import { buildCharts } from './charts/charts.ts';
import { writeChecksums } from './checksums.ts';
import { buildDownloads, type Downloads } from './downloads.ts';
import { buildImages } from './image/build-images.ts';
import { TARGETS, type Target, targetNamed } from './targets.ts';
import { tryOut } from './trial.ts';

if (process.argv.includes('--help')) {
  console.log(
    readFileSync(import.meta.filename, 'utf8')
      .split('*/')[0]!
      .replace(/^(\/\*| )\* ?/gm, '')
      .trim(),
  );
  process.exit(0);
}

const { values } = parseArgs({
  options: {
    directory: { type: 'string', default: join(root, 'dist', 'release') },
    target: { type: 'string', multiple: true },
    'gzip-level': { type: 'string', default: '6' },
    'debian-packages': { type: 'string' },
    'no-images': { type: 'boolean', default: false },
  },
});
const directory = resolve(values.directory);
const targets = values.target?.map((name) => targetNamed(name)) ?? TARGETS;
const gzipLevel = Number(values['gzip-level']);
const manifestFile = join(directory, 'release.json');

if (existsSync(manifestFile)) rmSync(directory, { recursive: true });
mkdirSync(directory, { recursive: true });
if (readdirSync(directory).length > 0) throw new Error(`${directory} has other files; choose an empty directory`);
// This marks the directory as ours, even if the build fails.
writeFileSync(manifestFile, '');

const built = new Map<Target, Downloads>();
const described: Record<string, object> = {};
for (const target of targets) {
  const downloads = await buildDownloads(target, directory, gzipLevel);
  const trial = await tryOut(target, downloads.executable);
  built.set(target, downloads);
  const names = Object.entries(downloads).map(([kind, path]) => [kind, basename(path)]);
  described[target.name] = { trial, ...Object.fromEntries(names) };
  console.log(`${target.name}: built, and ${trial}`);
}

const forLinux = [...built].filter(([{ platform }]) => platform === 'linux' && !values['no-images']);
const executables = new Map(forLinux.map(([target, { executable }]) => [target, executable]));
const imageOptions = { gzipLevel, debianPackages: values['debian-packages'] };
const builtImages = executables.size === 0 ? [] : await buildImages(executables, directory, imageOptions);
const images = builtImages.map((image) => ({ ...image, archive: basename(image.archive) }));
for (const { name, digest } of images) console.log(`${name}: ${digest}`);

for (const file of LEGAL_FILES) copyFileSync(join(root, file), join(directory, file));
const charts = [...(await buildCharts(directory)).values()].map((path) => basename(path));
const manifest = { version: manifestOf(PROGRAM).version, targets: described, images, charts };
writeFileSync(manifestFile, `${JSON.stringify(manifest, null, 2)}\n`);
await writeChecksums(directory);
console.log(directory);
