/** A directory that `npm run release` and `npm run release:prepare` have filled. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256Of } from '../checksums.ts';
import type { Destinations } from './destinations.ts';

/** The fields of release.json that publishing reads. All files are named without their directory. */
export interface ReleaseManifest {
  readonly version: string;
  readonly commit: string;
  readonly destinations: Destinations;
  /** The version's section of the changelog. */
  readonly notes: string;
  /** Each package comes after those that it depends on. */
  readonly packages: readonly { readonly name: string; readonly version: string; readonly tarball: string }[];
  /** Each name ends with the image's tag. */
  readonly images: readonly { readonly name: string; readonly archive: string; readonly digest: string }[];
  readonly charts: readonly string[];
  /** The archive with the pages of the site. */
  readonly site: string;
}

export interface Release extends ReleaseManifest {
  readonly directory: string;
  /** The SHA-256 of every file, by name, including that of SHA256SUMS. */
  readonly checksums: ReadonlyMap<string, string>;
}

/** @throws Error if the release is incomplete, or a file has changed since the build. */
export async function readRelease(directory: string): Promise<Release> {
  const path = join(directory, 'release.json');
  const manifest: Partial<ReleaseManifest> = JSON.parse((existsSync(path) && readFileSync(path, 'utf8')) || '{}');
  if (manifest.destinations === undefined)
    throw new Error(`${directory} has no prepared release. Run: npm run release && npm run release:prepare`);

  const checksums = new Map([['SHA256SUMS', await sha256Of(join(directory, 'SHA256SUMS'))]]);
  for (const line of readFileSync(join(directory, 'SHA256SUMS'), 'utf8').trim().split('\n')) {
    const [checksum, name] = line.split('  ') as [string, string];
    if (!existsSync(join(directory, name)) || (await sha256Of(join(directory, name))) !== checksum)
      throw new Error(`${name} is missing or does not match SHA256SUMS. Build the release again.`);
    checksums.set(name, checksum);
  }

  return { ...(manifest as ReleaseManifest), directory, checksums };
}
