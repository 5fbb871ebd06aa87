/** Writes the table of docs/compatibility.md from `FORMATS`, and checks that each format has its sample and tests. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { FORMATS, type FormatId } from '@skarab/base';
import { testFiles } from '../test/tiers.ts';
import { FORMAT_ROWS } from './format-rows.ts';

const SAMPLES = 'tests/formats';

/** `samples` are paths such as `offset-map/v1.json`, and `tests` is the source text of all tests. */
export function findFormatFaults(samples: readonly string[], tests: string): string[] {
  const code = tests.replace(/\s/g, '');
  const lacks = (call: string): boolean => !code.includes(call);
  const ofFormats = Object.entries(FORMATS).flatMap(([id, { version }]) => [
    ...(samples.includes(`${id}/v${version}.json`) ? [] : [`${SAMPLES}/${id}/v${version}.json is missing`]),
    ...[`assertFrozen('${id}'`, `newerVersionOf('${id}'`].filter(lacks).map((call) => `no test calls ${call})`),
  ]);
  const unread = samples.filter((path) => lacks(`('${path.replace('/', "','").replace('.json', "')")}`));
  return [...ofFormats, ...unread.map((path) => `no test reads ${SAMPLES}/${path} with sampleOf`)];
}

/** @throws Error if a sample or a test is missing. */
export function renderFormats(root: string, old: string): string {
  const samples = globSync('*/*', { cwd: join(root, SAMPLES) }).map((path) => path.replaceAll('\\', '/'));
  const tests = testFiles(root).filter((path) => !path.startsWith('tools/'));
  const faults = findFormatFaults(samples, tests.map((path) => readFileSync(join(root, path), 'utf8')).join());
  if (faults.length > 0) throw new Error(`See "Changing a format" in CONTRIBUTING.md: ${faults.join('; ')}`);

  const rows = Object.entries(FORMATS).map(([id, { title, version }]) => {
    const [place, ifNewer] = FORMAT_ROWS[id as FormatId];
    const sample = `[${version}](../${SAMPLES}/${id}/v${version}.json)`;
    return `| ${title} | ${sample} | ${place} | ${ifNewer} |`;
  });
  const head = [
    '| Format | Version | Where it is; where its version goes | If it is newer |',
    '| --- | --- | --- | --- |',
  ];
  return old.replace(/(?<=<!-- formats -->\n).*(?=<!-- end formats -->)/s, () => `${[...head, ...rows].join('\n')}\n`);
}
