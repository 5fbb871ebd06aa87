/**
 * The archives of a release. Small files stand in for the executables, whose own tests show that they are reproducible.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { sha256Of } from '../../../tools/release/checksums.ts';
import { type BuiltImage, buildImages } from '../../../tools/release/image/build-images.ts';
import { targetNamed } from '../../../tools/release/targets.ts';
import { DEBIAN_PACKAGES } from '../../harness/containers/image.ts';
import { requireThirdParty, scratchDirectory } from '../harness.ts';
import { CopiedIndex } from './oci-archive.ts';

interface Statement {
  readonly predicateType: string;
  readonly subject: readonly { readonly digest: { readonly sha256: string } }[];
  readonly predicate: {
    readonly components: readonly { readonly name: string; readonly purl?: string }[];
    readonly buildDefinition: object;
  };
}

function build(directory: string): Promise<BuiltImage[]> {
  const executables = ['linux-x64', 'linux-arm64'].map((name) => {
    writeFileSync(join(directory, name), name);
    return [targetNamed(name), join(directory, name)] as const;
  });
  return buildImages(new Map(executables), directory, { gzipLevel: 1, debianPackages: DEBIAN_PACKAGES });
}

async function assertAttested(index: CopiedIndex, architecture: string, root: string): Promise<void> {
  const image = index.imageFor(architecture);
  mkdirSync(root);
  await index.unpack(image, root);
  const attestation = index.manifests.find((one) => one.annotations?.['vnd.docker.reference.digest'] === image.digest);
  const [sbom, provenance] = index.layersOf(attestation!).map((layer) => index.read<Statement>(layer));
  assert.deepEqual(
    [sbom, provenance].map((one) => `${one?.predicateType} sha256:${one?.subject[0]?.digest.sha256}`),
    [`https://cyclonedx.org/bom ${image.digest}`, `https://slsa.dev/provenance/v1 ${image.digest}`],
  );

  const { components } = sbom!.predicate;
  const ofDebian = components.filter(({ purl }) => purl?.startsWith('pkg:deb/')).map(({ name }) => name);
  assert.deepEqual(ofDebian.sort(), readdirSync(join(root, 'var/lib/dpkg/status.d')).sort());

  for (const name of ofDebian) assert.ok(readFileSync(join(root, 'usr/share/doc', name, 'copyright')).length > 0);
  for (const name of ['skarab', 'node', 'pino'])
    assert.ok(
      components.some((one) => one.name === name),
      name,
    );

  const libc = readdirSync(join(DEBIAN_PACKAGES, architecture)).find((name) => name.startsWith('libc6_'));
  const checksum = await sha256Of(join(DEBIAN_PACKAGES, architecture, libc!));
  assert.ok(JSON.stringify(provenance!.predicate.buildDefinition).includes(checksum));
}

test('the archives of a release', async (t) => {
  if (!(await requireThirdParty(t, 'debian')) || !(await requireThirdParty(t, 'podman'))) return;
  const directory = await scratchDirectory(t);
  const images = await build(directory);

  await t.test('are equal when they are built again, elsewhere and with another umask', async (sub) => {
    const umask = process.umask(0o077);
    const again = await build(await scratchDirectory(sub)).finally(() => process.umask(umask));
    const checksumsOf = (built: BuiltImage[]) => Promise.all(built.map(({ archive }) => sha256Of(archive)));
    assert.deepEqual(await checksumsOf(again), await checksumsOf(images));
  });

  await t.test('have one index of both architectures, whose SBOM and provenance survive a copy', async () => {
    for (const [at, { archive, digest }] of images.entries()) {
      const index = await CopiedIndex.of(archive, join(directory, `copy-${at}`));
      assert.equal(index.descriptor.digest, digest);
      for (const architecture of ['amd64', 'arm64'])
        await assertAttested(index, architecture, join(directory, `root-${at}-${architecture}`));
    }

    // The minimal image has no programs but Skarab's tools.
    const bin = join(directory, 'root-1-amd64/usr/bin');
    for (const name of readdirSync(bin)) assert.equal(readlinkSync(join(bin, name)), `/opt/kafka/bin/${name}.sh`);
  });
});
