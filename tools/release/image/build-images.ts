/**
 * The images of a release: for each variant, an OCI archive with one index of all architectures and their attestations.
 */
import { mkdtempDisposableSync } from 'node:fs';
import { join } from 'node:path';
import { PROGRAM } from '../../pack/published.ts';
import { manifestOf } from '../../pack/workspaces.ts';
import type { Entry } from '../archive.ts';
import { sha256Of } from '../checksums.ts';
import { sbomOf } from '../sbom.ts';
import type { Target } from '../targets.ts';
import { addAttestations } from './attestations.ts';
import { downloadPackages, unpackPackages } from './debian.ts';
import { OciLayout } from './oci-layout.ts';
import { architectureOf, skarabImages, type Variant } from './skarab-image.ts';

export interface ImageOptions {
  /** From 0 (stored) to 9. */
  readonly gzipLevel: number;
  /** A directory that `download-packages` has filled. Default: the newest packages are downloaded. */
  readonly debianPackages?: string | undefined;
}

export interface BuiltImage {
  /** Such as `localhost/skarab:1.0.0`. */
  readonly name: string;
  readonly archive: string;
  /** The digest of the index. A copy in a registry has the same digest. */
  readonly digest: string;
}

const LAYERS_OF_DEBIAN: Readonly<Record<Variant, readonly string[]>> = {
  default: ['runtime', 'shell'],
  minimal: ['runtime'],
};

/**
 * Writes the archives into `directory`. `executables` has the path of each target's file; all targets are for Linux.
 */
export async function buildImages(
  executables: ReadonlyMap<Target, string>,
  directory: string,
  { gzipLevel, debianPackages }: ImageOptions,
): Promise<BuiltImage[]> {
  using scratch = mkdtempDisposableSync(join(directory, 'scratch-'));
  const downloads = debianPackages ?? join(scratch.path, 'downloads');
  if (debianPackages === undefined) downloadPackages(downloads);
  const layout = new OciLayout(join(scratch.path, 'blobs'));
  const addLayer = (entries: readonly Entry[]) => layout.addLayer(entries, gzipLevel);

  const platforms = await Promise.all(
    [...executables].map(async ([target, executable]) => {
      const packages = unpackPackages(downloads, architectureOf(target), scratch.path);
      const { metadata, components } = await sbomOf(target, await sha256Of(executable));
      const images = await skarabImages({ target, executable, packages, addLayer });
      return { target, packages, images, components: [metadata.component, ...components] };
    }),
  );
  const { version } = manifestOf(PROGRAM);
  const built: BuiltImage[] = [];

  for (const variant of ['default', 'minimal'] as const) {
    const suffix = variant === 'default' ? '' : `-${variant}`;
    const name = `localhost/skarab:${version}${suffix}`;
    const manifests = platforms.map(({ images }) => layout.addImage(images[variant]));

    const attestations = platforms.map(({ target, packages, components }, at) =>
      addAttestations(layout, {
        name,
        manifest: manifests[at]!,
        packages: packages.filter(({ layer }) => LAYERS_OF_DEBIAN[variant].includes(layer)),
        components,
        parameters: { version, variant, target: target.name, gzipLevel },
      }),
    );

    const index = layout.addIndex([...manifests, ...attestations]);
    const archive = join(directory, `skarab-${version}-image${suffix}.tar`);
    await layout.writeArchive(archive, name, index);
    built.push({ name, archive, digest: index.digest });
  }

  return built;
}
