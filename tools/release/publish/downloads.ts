/** Uploads all files and the signature of SHA256SUMS to a release on GitHub, which stays a draft until it has all. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { callApi, gh } from './github.ts';
import type { PgpKey } from './keys.ts';
import type { Release } from './release.ts';
import { conflict, type Plan, type Step } from './step.ts';
import { isLatest, isStable } from './versions.ts';

const SIGNATURE = 'SHA256SUMS.asc';

/** A release in GitHub's REST API. */
interface GitHubRelease {
  readonly tag_name: string;
  readonly draft: boolean;
  readonly assets: readonly { readonly name: string; readonly state: string; readonly digest: string | null }[];
}

export async function planDownloads(release: Release, key: PgpKey, scratch: string): Promise<Plan> {
  const { version, directory, destinations } = release;
  const tag = `v${version}`;
  const onRelease = (command: string, ...args: readonly string[]): Promise<string> =>
    gh(destinations, 'release', command, tag, ...args);
  const pages = await callApi(destinations, 'releases', '--paginate', '--slurp');
  const releases = (JSON.parse(pages) as GitHubRelease[][]).flat();
  const existing = releases.find(({ tag_name }) => tag_name === tag);
  const uploads: Step[] = [];

  if (existing === undefined) {
    const notes = join(scratch, 'notes.md');
    writeFileSync(notes, release.notes);
    const options = ['--draft', `--prerelease=${!isStable(version)}`, '--title', `Skarab ${version}`];
    uploads.push({ title: `draft the release ${tag}`, run: () => onRelease('create', ...options, '-F', notes) });
  }

  // An interrupted upload leaves an asset in another state, which `--clobber` replaces.
  const assetNamed = (name: string) => existing?.assets.find((one) => one.name === name && one.state === 'uploaded');
  const upload = (path: string): Promise<string> => onRelease('upload', path, '--clobber');
  for (const [name, checksum] of release.checksums) {
    const asset = assetNamed(name);
    if (asset === undefined) uploads.push({ title: `upload ${name}`, run: () => upload(join(directory, name)) });
    else if (asset.digest !== `sha256:${checksum}`)
      throw conflict(`The download ${name}`, asset.digest ?? 'an unknown checksum', `sha256:${checksum}`);
  }

  // Two signatures of one file differ, so a published one is verified instead of compared.
  const signature = join(scratch, SIGNATURE);
  const signed = join(directory, 'SHA256SUMS');
  if (assetNamed(SIGNATURE) === undefined) {
    const sign = (): Promise<string> => key.gpg('--armor', '--output', signature, '--detach-sign', signed);
    uploads.push({ title: `sign and upload ${SIGNATURE}`, run: () => sign().then(() => upload(signature)) });
  } else {
    await onRelease('download', '--pattern', SIGNATURE, '--output', signature);
    await key.gpg('--verify', signature, signed);
  }

  if (existing?.draft === false) return { uploads, announcements: [] };
  const published = releases.filter(({ draft }) => !draft).map(({ tag_name }) => tag_name.slice(1));
  const publish = (): Promise<string> => onRelease('edit', '--draft=false', `--latest=${isLatest(version, published)}`);
  return { uploads, announcements: [{ title: `publish the release ${tag}`, run: publish }] };
}
