/** The files that a release has for one target. */
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PROGRAM } from '../pack/published.ts';
import { manifestOf } from '../pack/workspaces.ts';
import { under, writeTar } from './archive.ts';
import { sha256Of } from './checksums.ts';
import { buildDeb } from './deb.ts';
import { buildExecutable } from './executable.ts';
import { kafkaLayout } from './layout.ts';
import { noticesOf } from './notices.ts';
import { sbomOf } from './sbom.ts';
import type { Target } from './targets.ts';

/** The paths of the files. */
export interface Downloads {
  readonly executable: string;
  readonly sbom: string;
  readonly notices: string;
  readonly tarball: string;
  /** The deb package, for Linux only. */
  readonly deb?: string;
}

/** Writes the files into `directory`. `gzipLevel` is from 0 (stored) to 9. */
export async function buildDownloads(target: Target, directory: string, gzipLevel: number): Promise<Downloads> {
  const { version } = manifestOf(PROGRAM);
  const stem = join(directory, `skarab-${version}-${target.name}`);
  const executable = target.platform === 'win32' ? `${stem}.exe` : stem;
  const files = { executable, sbom: `${stem}.cdx.json`, notices: `${stem}.notices.txt`, tarball: `${stem}.tgz` };
  renameSync(await buildExecutable(target, directory), executable);
  writeFileSync(files.sbom, `${JSON.stringify(await sbomOf(target, await sha256Of(executable)), null, 2)}\n`);
  writeFileSync(files.notices, await noticesOf(target));
  const layout = under(`skarab-${version}`, await kafkaLayout(target, executable));
  const [deb] = await Promise.all([
    target.platform === 'linux' ? buildDeb(target, executable, directory, { version, gzipLevel }) : undefined,
    writeTar(files.tarball, layout, gzipLevel),
  ]);
  return deb === undefined ? files : { ...files, deb };
}
