/**
 * The package for Debian and Ubuntu, written without dpkg. Its own files are in deploy/deb. Source: deb(5),
 * deb-control(5).
 */
import { hash } from 'node:crypto';
import { appendFileSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { root } from '../pack/workspaces.ts';
import { completed, ENTRY_TIME, type Entry, sizeOf, under, writeTar } from './archive.ts';
import { kafkaLayout } from './layout.ts';
import { noticesOf } from './notices.ts';
import type { Target } from './targets.ts';

export interface DebOptions {
  readonly version: string;
  readonly gzipLevel: number;
  /** Files that replace those of the same path. */
  readonly replacements?: readonly Entry[];
}

const SOURCES = join(root, 'deploy', 'deb');
const ARCHITECTURES = { x64: 'amd64', arm64: 'arm64' } as const;
const DOCUMENTS = 'usr/share/doc/skarab';

const copied = (path: string, mode = 0o644, name = basename(path)): Entry => ({
  path,
  mode,
  file: join(SOURCES, name),
});
const filled = (name: string, values: Readonly<Record<string, string | number>>): string =>
  readFileSync(join(SOURCES, name), 'utf8').replaceAll(/@([A-Z]+)@/g, (_, key: string) => String(values[key]));

/** Sets the gzip header's operating system to Unix, so that the bytes do not depend on the build machine. */
const gzipped = (text: string): Buffer => gzipSync(text, { level: 9 }).fill(3, 9, 10);

async function filesOf(target: Target, executable: string, version: string): Promise<Entry[]> {
  const layout = await kafkaLayout(target, executable);
  const inDirectory = (name: string): Entry[] => layout.filter(({ path }) => path.startsWith(`${name}/`));
  const changelog = filled('changelog', { VERSION: version, DATE: ENTRY_TIME.toUTCString().replace('GMT', '+0000') });
  return [
    ...under('usr/lib/skarab', inDirectory('bin')),
    ...under(`${DOCUMENTS}/examples`, inDirectory('config')),
    { path: 'usr/bin/skarab', mode: 0o777, link: '../lib/skarab/bin/skarab' },
    copied('etc/skarab/server.properties'),
    copied('etc/skarab/environment'),
    copied('lib/systemd/system/skarab.service'),
    copied('usr/share/lintian/overrides/skarab', 0o644, 'lintian-overrides'),
    copied(`${DOCUMENTS}/copyright`),
    { path: `${DOCUMENTS}/NOTICE`, mode: 0o644, file: join(root, 'NOTICE') },
    { path: `${DOCUMENTS}/THIRD-PARTY-NOTICES.txt.gz`, mode: 0o644, content: gzipped(await noticesOf(target)) },
    { path: `${DOCUMENTS}/changelog.gz`, mode: 0o644, content: gzipped(changelog) },
  ];
}

function controlOf(target: Target, version: string, entries: readonly Entry[]): Entry[] {
  const kibibytes = entries.reduce((sum, entry) => sum + Math.max(1, Math.ceil(sizeOf(entry) / 1024)), 0);
  const files = entries.filter((entry) => 'file' in entry || 'content' in entry);
  const conffiles = files.filter(({ path }) => path.startsWith('etc/'));
  const md5sums = files
    .filter((entry) => !conffiles.includes(entry))
    .map((entry) => `${hash('md5', 'file' in entry ? readFileSync(entry.file) : entry.content)}  ${entry.path}\n`);
  const control = filled('control', { VERSION: version, ARCHITECTURE: ARCHITECTURES[target.arch], SIZE: kibibytes });
  return [
    { path: 'control', mode: 0o644, content: control },
    { path: 'conffiles', mode: 0o644, content: conffiles.map(({ path }) => `/${path}\n`).join('') },
    { path: 'md5sums', mode: 0o644, content: md5sums.join('') },
    ...['postinst', 'prerm', 'postrm'].map((name) => copied(name, 0o755)),
  ];
}

/** Appends a member to an archive in the format of ar(5). */
function appendMember(archive: string, name: string, content: Uint8Array): void {
  const fields = [name.padEnd(16), `${+ENTRY_TIME / 1000}`.padEnd(12), '0     0     100644  '];
  appendFileSync(archive, `${fields.join('')}${`${content.length}`.padEnd(10)}\`\n`);
  appendFileSync(archive, content);
  if (content.length % 2 === 1) appendFileSync(archive, '\n');
}

/** Writes the package into `directory`, and returns its path. */
export async function buildDeb(
  target: Target,
  executable: string,
  directory: string,
  options: DebOptions,
): Promise<string> {
  const { gzipLevel, replacements = [] } = options;
  // For dpkg, a tilde makes 1.0.0~rc.1 older than 1.0.0.
  const version = options.version.replace('-', '~');
  const data = completed([...(await filesOf(target, executable, version)), ...replacements]);

  // The file's name has no tilde, because GitHub would rename the download.
  const path = join(directory, `skarab_${options.version}_${ARCHITECTURES[target.arch]}.deb`);
  using scratch = mkdtempDisposableSync(join(dirname(path), 'deb-'));
  writeFileSync(path, '!<arch>\n');
  appendMember(path, 'debian-binary', Buffer.from('2.0\n'));
  for (const [name, entries] of Object.entries({ control: controlOf(target, version, data), data })) {
    const member = join(scratch.path, `${name}.tar.gz`);
    await writeTar(member, [{ path: '.', mode: 0o755, directory: true }, ...under('.', entries)], gzipLevel);
    appendMember(path, basename(member), readFileSync(member));
  }

  return path;
}
