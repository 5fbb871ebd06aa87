/**
 * Runs a load scenario. Each system is warmed up, and then the systems alternate in the measured rounds.
 *
 * Each run uses a new topic and deletes it afterwards. Scenarios that only read use one filled topic for all runs.
 *
 * A failed run is part of the report. After an error, the system skips the rest of the scenario, and its server is
 * replaced, because the server's state is unknown.
 */
import { now } from '@skarab/load';
import type { Measurement } from '../report/metrics.ts';
import { describeError, type Run } from '../report/report.ts';
import type { LoadProcesses, LoadScenario, RunSize } from '../scenarios/scenario.ts';
import type { SystemUnderTest } from '../systems/system.ts';
import { alternate } from './rounds.ts';
import type { ServerPool } from './server-pool.ts';
import { settle } from './settle.ts';
import { isWarm } from './warm-up.ts';

export interface LoadContext {
  readonly servers: ServerPool;
  readonly loads: LoadProcesses;
  readonly runSize: RunSize;
  /** When the scenario should end, as returned by `now()`. */
  readonly deadlineMs: number;
  /** Called after each measured run and each failed run. */
  readonly onRun: (run: Run) => void;
  readonly onWarmupRun: (run: Run) => void;
  /** Called if the warm-up of a system has to end before the system is warm. */
  readonly onNotWarm: (system: SystemUnderTest) => void;
}

/** The warm-up ends in time for this many rounds, with two runs to spare. */
const RESERVED_ROUNDS = 6;
/** It also leaves this many runs to each system that is warmed up later. */
const RESERVED_WARMUP_RUNS = 4;
/** A new server has runs of at least this length, to spend less time between runs. Longer ones would fill the disk. */
const NEW_SERVER_RUN_SECONDS = 5;

export class LoadRunner {
  readonly #scenario: LoadScenario;
  readonly #context: LoadContext;
  readonly #seconds: number;
  readonly #failed = new Set<SystemUnderTest>();
  readonly #filled = new Map<SystemUnderTest, string>();
  #topics = 0;
  /** The time of the last run of the usual length, with its preparation; 0 before the first. */
  #runMs = 0;

  constructor(scenario: LoadScenario, context: LoadContext) {
    this.#scenario = scenario;
    this.#context = context;
    this.#seconds = context.runSize.seconds * (scenario.lengthFactor ?? 1);
  }

  async run(systems: readonly SystemUnderTest[]): Promise<void> {
    const { servers, runSize, deadlineMs, onRun } = this.#context;
    // The null broker needs no warm-up. JVMs are first, because they stay warm: V8 discards its optimized code if a
    // process is idle for a minute.
    const cold = systems.filter(({ storesRecords }) => storesRecords);
    cold.sort((a, b) => (b.minWarmupSeconds ?? 0) - (a.minWarmupSeconds ?? 0));
    for (const [index, system] of cold.entries()) await this.#warmUp(system, cold.slice(index + 1), systems.length);

    for (const { system, round } of alternate(systems, runSize.rounds, deadlineMs, now)) {
      if (this.#failed.has(system)) continue;
      const run = await this.#take(system, round, this.#seconds);
      const error = run.error ?? this.#scenario.findFault?.(run.measurement);
      onRun(error === undefined ? run : { ...run, measurement: {}, error });
    }

    for (const [system, topic] of this.#filled) {
      if (!this.#failed.has(system)) await (await servers.get(system, this.#scenario.server)).deleteTopic(topic);
    }
  }

  /** Returns for how many seconds a system warms up at least, whatever its results. */
  #dueSecondsOf(system: SystemUnderTest): number {
    const { servers, runSize } = this.#context;
    const isNew = !servers.isRunning(system, this.#scenario.server);
    return isNew && runSize.awaitsMinWarmup ? (system.minWarmupSeconds ?? 0) : 0;
  }

  /** Leaves time for the warm-up of the `later` systems, and for the rounds of all. */
  async #warmUp(system: SystemUnderTest, later: readonly SystemUnderTest[], systemCount: number): Promise<void> {
    const { runSize, onRun, onWarmupRun, onNotWarm } = this.#context;
    const deadlineMs = later.reduce((ms, one) => ms - 1000 * this.#dueSecondsOf(one), this.#context.deadlineMs);
    const rounds = Math.min(RESERVED_ROUNDS, runSize.rounds);
    const reservedRuns = rounds * systemCount + RESERVED_WARMUP_RUNS * later.length + 2;
    let dueSeconds = this.#dueSecondsOf(system);
    const runs: Measurement[] = [];

    while (dueSeconds > 0 || !isWarm(runs)) {
      const isLate = runs.length > 0 && now() + reservedRuns * this.#runMs > deadlineMs;
      if (dueSeconds <= 0 && (isLate || runs.length >= runSize.maxWarmups)) return onNotWarm(system);

      const startMs = now();
      const run = await this.#take(system, 0, Math.max(this.#seconds, dueSeconds > 0 ? NEW_SERVER_RUN_SECONDS : 0));
      if (run.error !== undefined) return onRun(run);
      onWarmupRun(run);
      runs.push(run.measurement);
      // The time of the first run includes the start of the server.
      if (runs.length > 1) dueSeconds -= (now() - startMs) / 1000;
    }
  }

  async #take(system: SystemUnderTest, round: number, seconds: number): Promise<Run> {
    const identity = { scenario: this.#scenario.name, system: system.name, round };
    try {
      return { ...identity, measurement: await this.#measure(system, seconds) };
    } catch (error) {
      this.#failed.add(system);
      await this.#context.servers.discard(system);
      return { ...identity, measurement: {}, error: describeError(error) };
    }
  }

  async #measure(system: SystemUnderTest, seconds: number): Promise<Measurement> {
    const { servers, loads, runSize } = this.#context;
    const scenario = this.#scenario;
    const server = await servers.get(system, scenario.server);
    const topic = this.#filled.get(system) ?? `${scenario.name}-run${++this.#topics}`;
    const target = { server, topic, loads, seconds, fillBytes: runSize.fillBytes };
    if (scenario.fill !== undefined && !this.#filled.has(system)) {
      await server.createTopic(topic, scenario.partitions, server.nodes.length);
      await scenario.fill(target);
      this.#filled.set(system, topic);
      await settle();
    }

    const startMs = now();
    if (scenario.fill === undefined) await server.createTopic(topic, scenario.partitions, server.nodes.length);
    const measurement = await scenario.run(target);
    if (scenario.fill === undefined) await server.deleteTopic(topic);
    await settle();
    if (seconds === this.#seconds) this.#runMs = now() - startMs;

    if ((measurement.failures ?? 0) > 0) throw new Error(`${measurement.failures} records failed`);
    return measurement;
  }
}
