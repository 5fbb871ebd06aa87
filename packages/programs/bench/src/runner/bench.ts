/**
 * Runs scenarios on all systems. The JSON file is written after every scenario, so an interrupted benchmark keeps its
 * results, and a scenario that fails does not stop the others.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { KAFKA_VERSION } from '@skarab/base';
import type { Progress } from '@skarab/command-line';
import { now } from '@skarab/load';
import type { BenchOptions } from '../options.ts';
import { describeError, type Report, type Run, type ScenarioResult } from '../report/report.ts';
import { runLine } from '../report/run-line.ts';
import { renderOverview, renderScenario } from '../report/table.ts';
import { DEFAULT_SECONDS } from '../scenarios/catalogue.ts';
import type { LoadProcesses, Scenario } from '../scenarios/scenario.ts';
import { systemOf } from '../systems/catalogue.ts';
import { JvmInstallation } from '../systems/jvm-installation.ts';
import { describeCommit, describeSkarab } from '../systems/repository.ts';
import { ONE_NODE } from '../systems/server-kind.ts';
import type { SystemUnderTest } from '../systems/system.ts';
import { startLoads } from './load-processes.ts';
import { describeMachine } from './machine.ts';
import { runLifecycle } from './run-lifecycle.ts';
import { LoadRunner } from './run-load.ts';
import { Schedule } from './schedule.ts';
import { ServerPool } from './server-pool.ts';
import { planSteps } from './steps.ts';

const QUICK_NOTE = 'This was a quick run. Its servers were not warm, which hurts the JVM most: do not quote it.';
/** The expected duration of a scenario outside the default run. */
const USUAL_SECONDS = 100;

export class Bench {
  readonly #options: BenchOptions;
  readonly #progress: Progress;
  readonly #workDirectory: string;
  readonly #servers: ServerPool;
  readonly #results = new Map<string, ScenarioResult>();
  readonly #commit = describeCommit();
  readonly #startedAt = new Date();
  readonly #startMs = now();

  constructor(options: BenchOptions, progress: Progress, workDirectory: string) {
    this.#options = options;
    this.#progress = progress;
    this.#workDirectory = workDirectory;
    this.#servers = new ServerPool(workDirectory);
  }

  /** Runs the scenarios and prints their tables. Resolves with true if no run failed. */
  async run(selected: readonly Scenario[], print: (lines: readonly string[]) => void): Promise<boolean> {
    const { isQuick, limitSeconds, baselineDirectory } = this.#options;
    this.#progress.print(`skarab runs from ${describeSkarab()}`);
    this.#progress.print('preparing JVM Kafka, the Java driver and the raw load generator');
    const installation = await JvmInstallation.open();
    const systems = this.#options.systems.map((name) => systemOf(name, installation, baselineDirectory));
    const steps = planSteps(selected, systems);
    const secondsOf = ({ name }: Scenario): number => DEFAULT_SECONDS.get(name) ?? USUAL_SECONDS;
    const schedule = new Schedule(
      steps.map((step) => (secondsOf(step.scenario) * step.systems.length) / systems.length),
      limitSeconds,
    );
    const start = () => startLoads(installation, this.#workDirectory, isQuick ? 0.3 : 1);
    let loads = await start();

    try {
      for (const [index, step] of steps.entries()) {
        const { scenario } = step;
        if (loads.driver.hasEnded || loads.raw.hasEnded) {
          await loads.close();
          loads = await start();
        }

        const minutes = Math.ceil(schedule.secondsLeft(index, this.#elapsedSeconds) / 60);
        this.#progress.print(`step ${index + 1} of ${steps.length}, about ${minutes} min left: ${scenario.name}`);
        const deadlineMs = this.#startMs + 1000 * schedule.deadlineOf(index, this.#elapsedSeconds);
        const result = await this.#runScenario(scenario, step.systems, loads, deadlineMs);
        if (step.endsSeries) await this.#servers.kill(step.systems[0]!);
        this.#results.set(scenario.name, result);
        this.#save();
        if (step.systems.at(-1) === systems.at(-1)) print(renderScenario(result, this.#options.systems));
      }
      print(renderOverview(this.#report()));
      if (isQuick) print([QUICK_NOTE, '']);
    } finally {
      await this.#servers.keepOnly(undefined);
      await loads.close();
    }

    return this.#results.values().every(({ runs }) => runs.every(({ error }) => error === undefined));
  }

  get #elapsedSeconds(): number {
    return (now() - this.#startMs) / 1000;
  }

  async #runScenario(
    scenario: Scenario,
    systems: readonly SystemUnderTest[],
    loads: LoadProcesses,
    deadlineMs: number,
  ): Promise<ScenarioResult> {
    const { runSize } = this.#options;
    const { name, about, metrics } = scenario;
    const servers = this.#servers;
    const capable = systems.filter(({ storesRecords }) => storesRecords || !scenario.needsStorage);
    // In a series, other systems may have run this scenario already.
    const earlier = this.#results.get(name);
    const runs = [...(earlier?.runs ?? [])];
    const warmupRuns = [...(earlier?.warmupRuns ?? [])];
    const notWarm = [...(earlier?.notWarm ?? [])];
    const recordIn = (list: Run[]) => (run: Run) => {
      list.push(run);
      this.#progress.print(runLine(scenario, run));
    };
    const onRun = recordIn(runs);

    try {
      await servers.keepOnly(scenario.kind === 'load' ? (scenario.server ?? ONE_NODE) : undefined);
      if (scenario.kind === 'load') {
        const onNotWarm = (system: SystemUnderTest): void => void notWarm.push(system.name);
        const context = { servers, loads, runSize, deadlineMs, onRun, onWarmupRun: recordIn(warmupRuns), onNotWarm };
        await new LoadRunner(scenario, context).run(capable);
      } else {
        const context = { workDirectory: this.#workDirectory, loads, runSize };
        await runLifecycle(scenario, capable, context, deadlineMs, onRun);
      }
    } catch (error) {
      onRun({ scenario: name, system: 'bench', round: 0, measurement: {}, error: describeError(error) });
      await servers.keepOnly(undefined);
    }

    return { name, about, metrics, runs, warmupRuns, notWarm };
  }

  #save(): void {
    const file = resolve(this.#options.jsonFile);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `${JSON.stringify(this.#report(), undefined, 1)}\n`);
  }

  #report(): Report {
    const { runSize, isQuick, systems } = this.#options;
    return {
      startedAt: this.#startedAt.toISOString(),
      seconds: Math.round(this.#elapsedSeconds),
      commit: this.#commit,
      kafkaVersion: KAFKA_VERSION,
      machine: describeMachine(this.#workDirectory),
      settings: { skarab: describeSkarab(), quick: isQuick, ...runSize },
      systems,
      scenarios: [...this.#results.values()],
    };
  }
}
