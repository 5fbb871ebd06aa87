/** A release of any version with every kind of file, each of a few bytes. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { under, writeTar } from '../../../tools/release/archive.ts';
import { writeChecksums } from '../../../tools/release/checksums.ts';
import { OciLayout } from '../../../tools/release/image/oci-layout.ts';
import type { ReleaseManifest } from '../../../tools/release/publish/release.ts';
import type { Rehearsal } from './rehearsal.ts';

/** Writes the release, pushes its tag, and returns its directory. Every file depends on `content`. */
export async function writeSmallRelease(rehearsal: Rehearsal, version: string, content = version): Promise<string> {
  const { github, destinations } = rehearsal;
  const directory = mkdtempSync(join(rehearsal.directory, 'release-'));
  const archive = async (name: string, top: string, path: string, fields: object): Promise<string> => {
    const file = { path, mode: 0o644, content: JSON.stringify({ ...fields, description: content }) };
    await writeTar(join(directory, name), under(top, [file]), 1);
    return name;
  };

  const layout = new OciLayout(mkdtempSync(join(rehearsal.directory, 'blobs-')));
  const image = async (tag: string) => {
    const layers = [await layout.addLayer([{ path: tag, mode: 0o644, content }], 1)];
    const architectures = ['amd64', 'arm64'] as const;
    const index = layout.addIndex(
      architectures.map((architecture) => layout.addImage({ architecture, layers, config: {} })),
    );
    await layout.writeArchive(join(directory, `${tag}.tar`), `localhost/skarab:${tag}`, index);
    return { name: `localhost/skarab:${tag}`, archive: `${tag}.tar`, digest: index.digest };
  };
  const npmPackage = async (name: string, tarball: string) => {
    return { name, version, tarball: await archive(tarball, 'package', 'package.json', { name, version }) };
  };

  const commit = github.git('rev-list', '--max-parents=0', 'gh-pages');
  github.git('tag', '--force', `v${version}`, commit);
  const chart = { apiVersion: 'v2', name: 'skarab', version };
  const manifest: ReleaseManifest = {
    version,
    commit,
    destinations,
    notes: `The notes of ${version}.`,
    packages: [await npmPackage('@skarab/client', 'client.tgz'), await npmPackage('skarab', 'skarab.tgz')],
    images: [await image(version), await image(`${version}-minimal`)],
    charts: [await archive(`skarab-chart-${version}.tgz`, 'skarab', 'Chart.yaml', chart)],
    site: await archive('site.tgz', 'site', 'index.html', {}),
  };
  writeFileSync(join(directory, 'release.json'), JSON.stringify(manifest));
  await writeChecksums(directory);
  return directory;
}
