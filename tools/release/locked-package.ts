/** Packages of the lock file, including those that npm does not install because they are for another platform. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { extractSync } from 'tar';
import { root } from '../pack/workspaces.ts';

export interface LockedPackage {
  readonly version: string;
  /** `sha512-` and the digest of the tarball in Base64. */
  readonly integrity: string;
  readonly license?: string;
}

const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as {
  readonly packages: Readonly<Record<string, LockedPackage>>;
};

/** `path` is from the root, such as `node_modules/pino`. */
export function lockedAt(path: string): LockedPackage {
  const locked = packages[path];
  if (locked === undefined) throw new RangeError(`package-lock.json has no ${path}; run: npm install`);
  return locked;
}

/**
 * Returns the directory of a package. One that is not installed is downloaded into .cache, and checked against the lock
 * file.
 */
export function packageDirectory(name: string): string {
  const { version, integrity } = lockedAt(`node_modules/${name}`);
  const installed = join(root, 'node_modules', name);
  if (versionIn(installed) === version) return installed;
  const cache = join(root, '.cache', 'packages');
  const directory = join(cache, hash('sha256', integrity));
  if (existsSync(directory)) return directory;
  mkdirSync(cache, { recursive: true });
  using scratch = mkdtempDisposableSync(join(cache, 'download-'));
  const args = ['pack', '--silent', '--prefer-offline', '--pack-destination', scratch.path, `${name}@${version}`];
  const file = join(scratch.path, execFileSync('npm', args, { cwd: root, encoding: 'utf8' }).trim());
  checkIntegrity(name, readFileSync(file), integrity);
  const unpacked = join(scratch.path, 'unpacked');
  mkdirSync(unpacked);
  extractSync({ file, cwd: unpacked, strip: 1, filter: (path) => !/^[^/]+\/(include|share)\//.test(path) });
  if (!existsSync(directory)) renameSync(unpacked, directory);
  return directory;
}

export function checkIntegrity(name: string, tarball: Uint8Array, integrity: string): void {
  if (`sha512-${hash('sha512', tarball, 'base64')}` !== integrity)
    throw new Error(`The registry's ${name} differs from the one in package-lock.json; do not release it`);
}

function versionIn(directory: string): string | undefined {
  const manifest = join(directory, 'package.json');
  return existsSync(manifest) ? (JSON.parse(readFileSync(manifest, 'utf8')) as LockedPackage).version : undefined;
}
