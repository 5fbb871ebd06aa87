/**
 * `npm run bench`: runs each scenario on all systems alternately. Progress goes to stderr, tables to stdout, and all
 * results to a JSON file.
 *
 * The file is written after every scenario, so an interrupted benchmark keeps its results. Exit code 1 if a run failed.
 */

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { Progress } from '@skarab/command-line';
import { now } from '@skarab/load';
import { ClientBench } from './clients/client-bench.ts';
import { clientCases } from './clients/client-cases.ts';
import { gatewayCases, measureGateway } from './gateway/gateway-bench.ts';
import { type BenchOptions, parseOptions, usage } from './options.ts';
import { measureRebalancer } from './rebalancer/rebalancer-bench.ts';
import { type Report, type Run, reportAsJson, type ScenarioInfo } from './report/report.ts';
import { runLine } from './report/run-line.ts';
import { renderOverview, renderScenario } from './report/table.ts';
import { type RunningLoads, startLoads, warmUp } from './runner/load-processes.ts';
import { describeMachine } from './runner/machine.ts';
import { runLifecycle } from './runner/run-lifecycle.ts';
import { runLoad } from './runner/run-load.ts';
import { ServerPool } from './runner/server-pool.ts';
import { scenarios, selectByName, selectScenarios } from './scenarios/catalogue.ts';
import type { Scenario } from './scenarios/scenario.ts';
import { systemOf } from './systems/catalogue.ts';
import { JvmInstallation } from './systems/jvm-installation.ts';
import {
  connectProgram,
  consoleProgram,
  describeSkarab,
  imagesProgram,
  streamsProgram,
  tieringProgram,
} from './systems/repository.ts';
import type { SystemUnderTest } from './systems/system.ts';

const QUICK_NOTE =
  'This was a quick run. Its servers had little warm-up, which hurts the JVM more than Skarab: quote results only from a full run.';

const print = (lines: readonly string[]): void => void process.stdout.write(lines.map((line) => `${line}\n`).join(''));

function createWorkDirectory(options: BenchOptions): string {
  const directory = mkdtempSync(join(resolve(options.workDirectory), 'skarab-bench-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }));
  return directory;
}

class Bench {
  readonly #options: BenchOptions;
  readonly #progress: Progress;
  readonly #workDirectory: string;
  readonly #servers: ServerPool;
  readonly #runs: Run[] = [];
  readonly #done: ScenarioInfo[] = [];
  readonly #startedAt = new Date();
  readonly #start = now();

  constructor(options: BenchOptions, progress: Progress) {
    this.#options = options;
    this.#progress = progress;
    this.#workDirectory = createWorkDirectory(options);
    this.#servers = new ServerPool(this.#workDirectory);
  }

  /** Runs the scenarios. Resolves with true if no run failed. */
  async run(selected: readonly Scenario[]): Promise<boolean> {
    this.#progress.print(`skarab runs from ${describeSkarab()}`);
    this.#progress.print('preparing JVM Kafka, the Java driver and the raw load generator');
    const installation = await JvmInstallation.open();
    const systems = this.#options.systems.map((name) => systemOf(name, installation));
    const loads = await startLoads(installation);

    try {
      await warmUp(loads, this.#workDirectory, this.#options.isQuick ? 1 : 5);
      for (const [index, scenario] of selected.entries()) {
        this.#progress.print(`${scenario.name} (${index + 1} of ${selected.length}): ${scenario.about}`);
        await this.#runScenario(scenario, systems, loads);
        this.#done.push(scenario);
        this.#save();
        print(renderScenario(scenario, this.#options.systems, this.#runs));
      }
      print(renderOverview(this.#report()));
      if (this.#options.isQuick) print([QUICK_NOTE, '']);
    } finally {
      await this.#servers.discardAll();
      await loads.close();
    }

    return this.#runs.every(({ error }) => error === undefined);
  }

  async #runScenario(scenario: Scenario, systems: readonly SystemUnderTest[], loads: RunningLoads): Promise<void> {
    const { runSize } = this.#options;
    const capable = systems.filter(({ storesRecords }) => storesRecords || !scenario.needsStorage);
    const onRun = (run: Run): void => {
      this.#runs.push(run);
      this.#progress.print(runLine(scenario, run));
    };
    if (scenario.kind === 'load') {
      const onWarm = ({ name }: SystemUnderTest, runs: number, hasSettled: boolean): void =>
        this.#progress.print(
          `${scenario.name} ${name} is ${hasSettled ? 'warm' : 'STILL IMPROVING'} after ${runs} runs`,
        );
      await runLoad(scenario, capable, { servers: this.#servers, loads, runSize, onRun, onWarm });
      return;
    }
    await this.#servers.discardAll();
    await runLifecycle(scenario, capable, { workDirectory: this.#workDirectory, loads, runSize }, onRun);
  }

  #save(): void {
    const file = resolve(this.#options.jsonFile);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, reportAsJson(this.#report()));
  }

  #report(): Report {
    const { runSize, isQuick, systems } = this.#options;
    return {
      startedAt: this.#startedAt.toISOString(),
      seconds: Math.round((now() - this.#start) / 1000),
      machine: describeMachine(this.#workDirectory),
      settings: { skarab: describeSkarab(), quick: isQuick, ...runSize },
      systems,
      scenarios: this.#done.map(({ name, about, metrics }) => ({ name, about, metrics })),
      runs: this.#runs,
    };
  }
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
    print(scenarios.map(({ name, set, about }) => `${name.padEnd(26)} ${set.padEnd(6)} ${about}`));
    print(clientCases.map(({ name, about }) => `${name.padEnd(26)} client ${about}`));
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

  const selected = selectScenarios(scenarios, options.scenarios, options.isQuick);
  const hasSucceeded = await new Bench(options, progress).run(selected);
  progress.print(`all results: ${resolve(options.jsonFile)}`);
  if (!hasSucceeded) process.exitCode = 1;
}

try {
  await main();
} catch (error) {
  process.stderr.write(`bench: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}
