/**
 * `npm run bench:publish [-- FILE]`: copies the scenarios of a run that have a block in docs/benchmarks.md into
 * docs/benchmarks.json, and regenerates the documents. The published results of other scenarios stay. FILE defaults to
 * the newest file in bench-results/.
 */
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { describeError, type Report } from '../report/report.ts';
import { docsProgram, publishedFile, resultsDirectory, resultsPage } from '../systems/repository.ts';
import { readPublished } from './documents.ts';
import { scenariosShownIn } from './markdown.ts';
import { formatPublished, merge, type Published, toPublished } from './published.ts';

function publish(file: string | undefined): void {
  if (file === undefined) throw new Error('there are no results; run `npm run bench` first, or name a JSON file');
  const report = JSON.parse(readFileSync(file, 'utf8')) as Report;
  if (report.settings['quick'] === true) throw new Error(`${file} is from a quick run, whose servers were not warm`);
  const shown = scenariosShownIn(readFileSync(resultsPage, 'utf8'));
  const results = report.scenarios.filter(({ name }) => shown.has(name));
  if (results.length === 0)
    throw new Error(`no scenario of ${file} has a results block in ${resultsPage}; add one first`);

  console.log(`publishing ${file}`);
  const fresh: Published[] = [];
  for (const result of results) {
    try {
      const published = toPublished(report, result);
      fresh.push(published);
      console.log([`${result.name}: ${published.rounds} rounds.`, ...published.caveats].join(' '));
    } catch (error) {
      console.error(`${result.name}: NOT PUBLISHED: ${describeError(error)}; repeat it with --scenario ${result.name}`);
      process.exitCode = 1;
    }
  }

  writeFileSync(publishedFile, formatPublished(merge(readPublished(), fresh)));
  if (spawnSync(process.execPath, [docsProgram], { stdio: 'inherit' }).status !== 0) process.exitCode = 1;
}

try {
  publish(process.argv[2] ?? globSync(`${resultsDirectory}/*.json`).sort().at(-1));
} catch (error) {
  console.error(`bench:publish: ${describeError(error)}`);
  process.exitCode = 1;
}
