/** Adds the charts of a release to a Helm repository, which is a directory with index.yaml. */
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256Of } from '../checksums.ts';
import type { PgpKey } from './keys.ts';
import { run } from './programs.ts';
import type { Release } from './release.ts';
import { conflict } from './step.ts';

/** Returns the versions of Skarab whose charts are in the repository. */
export function versionsIn(repository: string): string[] {
  const names = existsSync(repository) ? readdirSync(repository) : [];
  return names.flatMap((name) => /^skarab-chart-(.+)\.tgz$/.exec(name)?.[1] ?? []);
}

/**
 * Copies and signs the charts that the repository lacks, and adds them to its index. Returns false if it had all.
 *
 * @throws Error if it has one of them with different content.
 */
export async function addCharts(release: Release, repository: string, key: PgpKey, scratch: string): Promise<boolean> {
  const added = mkdtempSync(join(scratch, 'charts-'));
  for (const name of release.charts) {
    const checksum = release.checksums.get(name)!;
    if (existsSync(join(repository, name))) {
      const published = await sha256Of(join(repository, name));
      if (published !== checksum) throw conflict(`The chart ${name}`, published, checksum);
      continue;
    }

    // `helm package --sign` would pack the chart again, and so change the checksum that SHA256SUMS has.
    const chart = join(added, name);
    const statement = join(scratch, 'provenance.txt');
    copyFileSync(join(release.directory, name), chart);
    const metadata = (await run('helm', ['show', 'chart', chart])).trim();
    writeFileSync(statement, `${metadata}\n\n...\nfiles:\n  ${name}: sha256:${checksum}\n`);
    await key.gpg('--output', `${chart}.prov`, '--clearsign', statement);
    await run('helm', ['verify', '--keyring', key.keyring, chart]);
  }
  if (readdirSync(added).length === 0) return false;

  // The URLs in the index are relative, so that they stay right if the site moves.
  const index = join(repository, 'index.yaml');
  await run('helm', ['repo', 'index', added, ...(existsSync(index) ? ['--merge', index] : [])]);
  mkdirSync(repository, { recursive: true });
  for (const name of readdirSync(added)) copyFileSync(join(added, name), join(repository, name));
  return true;
}
