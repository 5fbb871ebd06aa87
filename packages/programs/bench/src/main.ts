/**
 * `npm run bench`: runs each scenario on all systems alternately. Progress goes to stderr, tables to stdout, and all
 * results to a JSON file. Exit code 1 if a run failed.
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { messageOf } from '@skarab/base';
import { Progress } from '@skarab/command-line';
import { ClientBench } from './clients/client-bench.ts';
import { clientCases } from './clients/client-cases.ts';
import { gatewayCases, measureGateway } from './gateway/gateway-bench.ts';
import { type BenchOptions, parseOptions, usage } from './options.ts';
import { measureRebalancer } from './rebalancer/rebalancer-bench.ts';
import { Bench } from './runner/bench.ts';
import { DEFAULT_SECONDS, scenarios, selectByName, selectScenarios } from './scenarios/catalogue.ts';
import { connectProgram, consoleProgram, imagesProgram, streamsProgram, tieringProgram } from './systems/repository.ts';

const print = (lines: readonly string[]): void => void process.stdout.write(lines.map((line) => `${line}\n`).join(''));

function createWorkDirectory(options: BenchOptions): string {
  const directory = mkdtempSync(join(resolve(options.workDirectory), 'skarab-bench-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }));
  return directory;
}

/**
 * Returns the program that runs the selected benchmark, if that program is outside this package. Benchmarks that use
 * the test harnesses live outside, because a package cannot import the harnesses.
 */
function externalProgram(options: BenchOptions): string | undefined {
  const { measuresConnect, measuresStreams, measuresTiering, measuresImages } = options;
  if (options.measuresConsole) return consoleProgram;
  if (measuresStreams) return streamsProgram;
  if (measuresConnect) return connectProgram;
  if (measuresTiering) return tieringProgram;
  return measuresImages ? imagesProgram : undefined;
}

async function main(): Promise<void> {
  const options = parseOptions(process.argv.slice(2), new Date());
  if (options.help) {
    process.stdout.write(usage);
    return;
  }

  if (options.list) {
    for (const { name, set, about } of scenarios)
      print([`${name.padEnd(26)} ${(DEFAULT_SECONDS.has(name) ? 'default' : set).padEnd(7)} ${about}`]);
    print(clientCases.map(({ name, about }) => `${name.padEnd(26)} client  ${about}`));
    print(gatewayCases.map(({ name, about }) => `${name.padEnd(26)} gateway ${about}`));
    return;
  }

  const program = externalProgram(options);
  if (program !== undefined) {
    process.exitCode =
      spawnSync(process.execPath, [program, ...process.argv.slice(2)], { stdio: 'inherit' }).status ?? 1;
    return;
  }

  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130));
  const progress = new Progress(process.stderr);
  if (options.comparesClients) {
    const cases = selectByName(clientCases, options.scenarios ?? ['*']);
    print(await ClientBench.run(cases, options, progress, createWorkDirectory(options)));
    return;
  }

  if (options.measuresRebalancer) {
    print(await measureRebalancer(options.isQuick, progress, createWorkDirectory(options)));
    return;
  }

  if (options.measuresGateway) {
    const cases = selectByName(gatewayCases, options.scenarios ?? ['*']);
    print(await measureGateway(cases, options, progress, createWorkDirectory(options)));
    return;
  }

  const usual = options.isQuick ? 'quick' : 'default';
  const selected = selectScenarios(options.scenarios ?? (options.runsAll ? 'all' : usual));
  const hasSucceeded = await new Bench(options, progress, createWorkDirectory(options)).run(selected, print);
  progress.print(`all results: ${resolve(options.jsonFile)}`);
  if (!hasSucceeded) process.exitCode = 1;
}

try {
  await main();
} catch (error) {
  process.stderr.write(`bench: ${messageOf(error)}\n`);
  process.exitCode = 1;
}
