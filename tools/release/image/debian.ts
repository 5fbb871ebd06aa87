/** The Debian packages that `download-packages` has fetched, and the files that the images take from them. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { lstatSync, mkdirSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Entry } from '../archive.ts';

/** A CPU architecture, by its name in Debian and OCI. */
export type Architecture = 'amd64' | 'arm64';

export interface DebianPackage {
  readonly layer: string;
  readonly name: string;
  readonly version: string;
  /** The package URL, by which scanners look up vulnerabilities. */
  readonly purl: string;
  /** The checksum of the .deb file, in hexadecimal. */
  readonly sha256: string;
  /** Where all of its files are unpacked. */
  readonly directory: string;
  /** The selected files, the copyright file, and the record for scanners. */
  readonly entries: readonly Entry[];
}

/**
 * Fetches the newest packages for all architectures into `directory`.
 *
 * @throws Error if apt fails, which has printed the reason.
 */
export function downloadPackages(directory: string): void {
  execFileSync(join(import.meta.dirname, 'download-packages'), [directory], { stdio: 'inherit' });
}

/**
 * Unpacks the packages of packages.txt from `downloads` into `scratch`.
 *
 * @throws Error if one is missing, or has none of the selected files.
 */
export function unpackPackages(downloads: string, architecture: Architecture, scratch: string): DebianPackage[] {
  const archives = readdirSync(join(downloads, architecture));
  const lines = readFileSync(join(import.meta.dirname, 'packages.txt'), 'utf8').match(/^[a-z].*/gm) ?? [];
  return lines.map((line) => {
    const [layer = '', name = '', pattern] = line.split(/\s+/);
    const archive = archives.find((file) => file.startsWith(`${name}_`));
    if (archive === undefined)
      throw new Error(`${downloads} lacks ${name} for ${architecture}; run tools/release/image/download-packages`);
    const selection = pattern === undefined ? undefined : new RegExp(pattern);
    const directory = join(scratch, architecture, name);
    return { layer, name, directory, ...unpack(join(downloads, architecture, archive), directory, selection) };
  });
}

function unpack(archive: string, directory: string, selection: RegExp | undefined) {
  mkdirSync(directory, { recursive: true });
  execFileSync('dpkg-deb', ['--extract', archive, directory]);
  const control = execFileSync('dpkg-deb', ['--field', archive], { encoding: 'utf8' });
  const field = (key: string): string | undefined => new RegExp(`^${key}: (\\S+)`, 'm').exec(control)?.[1];
  const [name, version = ''] = [field('Package'), field('Version')];
  const paths = filesBelow(directory);
  const selected = paths.filter((path) => selection?.test(path));
  if (selection !== undefined && selected.length === 0) throw new Error(`no file of ${archive} matches ${selection}`);

  // A package may share the copyright file of another, by a link.
  const copyright = paths.filter((path) => /^usr\/share\/doc\/[^/]+(\/copyright)?$/.test(path));
  const status = control.replace('\n', '\nStatus: install ok installed\n');
  const qualifiers = `arch=${field('Architecture')}&distro=debian-12&upstream=${field('Source') ?? name}`;

  return {
    version,
    purl: `pkg:deb/debian/${encodeURIComponent(name ?? '')}@${encodeURIComponent(version)}?${qualifiers}`,
    sha256: createHash('sha256').update(readFileSync(archive)).digest('hex'),
    entries: [
      ...[...selected, ...copyright].map((path) => entryOf(directory, path)),
      // Scanners read this directory in images without dpkg.
      { path: `var/lib/dpkg/status.d/${name}`, mode: 0o644, content: status },
    ],
  };
}

function filesBelow(directory: string): string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((file) => !file.isDirectory())
    .map((file) => relative(directory, join(file.parentPath, file.name)));
}

/** As on an installed Debian, /bin and /lib are links into /usr. */
function entryOf(directory: string, name: string): Entry {
  const file = join(directory, name);
  const path = name.replace(/^(?=(bin|lib|lib64)\/)/, 'usr/');
  const stats = lstatSync(file);
  if (stats.isSymbolicLink()) return { path, mode: 0o777, link: readlinkSync(file) };
  return { path, mode: stats.mode & 0o100 ? 0o755 : 0o644, file };
}
