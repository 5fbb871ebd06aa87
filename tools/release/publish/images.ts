/** Pushes the images with skopeo, and signs them with cosign. An image gets a tag only after its signature. */
import { hash } from 'node:crypto';
import { join } from 'node:path';
import type { CosignKey } from './keys.ts';
import { requireVariable, run, unlessMissing } from './programs.ts';
import type { Release } from './release.ts';
import { conflict, type Plan, type Step } from './step.ts';
import { isLatest } from './versions.ts';

const NOT_FOUND = /(manifest|name) unknown|not known to registry|\b404 \(?Not Found/i;
const NOT_SIGNED = /no signatures found/;

export async function planImages(release: Release, key: CosignKey, scratch: string): Promise<Plan> {
  const repository = release.destinations.image;
  // Both programs read the credentials from this file.
  const env = { DOCKER_CONFIG: scratch, REGISTRY_AUTH_FILE: join(scratch, 'config.json') };
  const skopeo = (...args: readonly string[]): Promise<string> => run('skopeo', args, { env });
  const cosign = (...args: readonly string[]): Promise<string> => run('cosign', args, { env });
  const copy = (source: string, target: string): Promise<string> =>
    skopeo('--insecure-policy', 'copy', '--all', '--preserve-digests', source, `docker://${target}`);
  const digestOf = async (reference: string): Promise<string | undefined> => {
    const manifest = await unlessMissing(skopeo('inspect', '--raw', `docker://${reference}`), NOT_FOUND);
    return manifest && `sha256:${hash('sha256', manifest)}`;
  };

  const credentials = ['--username', requireVariable('SKARAB_IMAGE_USERNAME'), '--password-stdin'];
  const input = requireVariable('SKARAB_IMAGE_PASSWORD');
  await run('skopeo', ['login', ...credentials, repository.split('/')[0]!], { env, input });
  const listed = await unlessMissing(skopeo('list-tags', `docker://${repository}`), NOT_FOUND);
  const movesLatest = isLatest(release.version, JSON.parse(listed ?? '{}').Tags ?? []);
  const uploads: Step[] = [];
  const announcements: Step[] = [];

  for (const { name, archive, digest } of release.images) {
    const tag = name.split(':').at(-1)!;
    const pinned = `${repository}@${digest}`;
    const published = await digestOf(`${repository}:${tag}`);
    if (published !== undefined && published !== digest) throw conflict(`${repository}:${tag}`, published, digest);

    const verify = (): Promise<string> => cosign('verify', '--key', key.publicKey, pinned);
    const sign = (): Promise<string> => cosign('sign', '--yes', '--key', key.reference, pinned).then(verify);
    const tagAs = (target: string): Step => ({
      title: `tag ${repository}:${target}`,
      run: () => copy(`docker://${pinned}`, `${repository}:${target}`),
    });

    const isPushed = (published ?? (await digestOf(pinned))) !== undefined;
    const source = `oci-archive:${join(release.directory, archive)}`;
    if (!isPushed) uploads.push({ title: `push ${archive}`, run: () => copy(source, pinned) });
    if (!isPushed || (await unlessMissing(verify(), NOT_SIGNED)) === undefined)
      uploads.push({ title: `sign ${pinned}`, run: sign });
    if (published === undefined) uploads.push(tagAs(tag));

    const latest = tag.replace(release.version, 'latest');
    if (movesLatest && (await digestOf(`${repository}:${latest}`)) !== digest) announcements.push(tagAs(latest));
  }

  return { uploads, announcements };
}
