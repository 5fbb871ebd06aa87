/** The images for tests. Their layers are not compressed, which would take longer than most tests. */
import { mkdtempDisposableSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { unpackPackages } from '../../../tools/release/image/debian.ts';
import { OciLayout } from '../../../tools/release/image/oci-layout.ts';
import { architectureOf, skarabImages, type Variant } from '../../../tools/release/image/skarab-image.ts';
import { targetNamed } from '../../../tools/release/targets.ts';
import { builtExecutable, builtOnce } from '../release.ts';

const { SKARAB_INTEROP_DIR, XDG_CACHE_HOME } = process.env;

/** Where tests/interop/install puts the packages of the base layers. */
export const DEBIAN_PACKAGES = join(
  SKARAB_INTEROP_DIR ?? join(XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'skarab/foreign'),
  'debian',
);

export const IMAGE_NAMES: Readonly<Record<Variant, string>> = {
  default: 'localhost/skarab:test',
  minimal: 'localhost/skarab:test-minimal',
};

/**
 * Returns the path of an OCI archive for this machine. The image in it has its name from `IMAGE_NAMES`.
 * Call `requireThirdParty(t, 'debian')` first.
 */
export async function builtImage(variant: Variant = 'default'): Promise<string> {
  const target = targetNamed();
  const executable = await builtExecutable(target);
  const build = async (directory: string): Promise<void> => {
    using scratch = mkdtempDisposableSync(join(directory, 'scratch-'));
    const layout = new OciLayout(join(scratch.path, 'blobs'));
    const packages = unpackPackages(DEBIAN_PACKAGES, architectureOf(target), scratch.path);
    const images = await skarabImages({ target, executable, packages, addLayer: (files) => layout.addLayer(files) });
    for (const one of ['default', 'minimal'] as const)
      await layout.writeArchive(join(directory, `${one}.tar`), IMAGE_NAMES[one], layout.addImage(images[one]));
  };
  return join(await builtOnce('images', build), `${variant}.tar`);
}
