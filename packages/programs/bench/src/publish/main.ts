/**
 * `npm run bench:publish [-- FILE]`: copies the default scenarios of a run into docs/benchmarks.json, and regenerates
 * the documents. The published results of other scenarios stay. FILE defaults to the newest file in bench-results/.
 */
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { describeError, type Report } from '../report/report.ts';
import { DEFAULT_SECONDS } from '../scenarios/catalogue.ts';
import { docsProgram, publishedFile, resultsDirectory } from '../systems/repository.ts';
import { readPublished } from './documents.ts';
import { formatPublished, merge, type Published, toPublished } from './published.ts';

function publish(file: string | undefined): void {
  if (file === undefined) throw new Error('there are no results; run `npm run bench` first, or name a JSON file');
  const report = JSON.parse(readFileSync(file, 'utf8')) as Report;
  if (report.settings['quick'] === true) throw new Error(`${file} is from a quick run, whose servers were not warm`);
  const results = report.scenarios.filter(({ name }) => DEFAULT_SECONDS.has(name));
  if (results.length === 0)
    throw new Error(`${file} has none of the default scenarios; see \`npm run bench -- --list\``);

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
