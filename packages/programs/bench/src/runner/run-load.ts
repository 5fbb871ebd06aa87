/**
 * Runs a load scenario:
 *
 * 1. Each system has a cold run.
 * 2. Each system is warmed up until its results stop improving.
 * 3. The systems take turns in the measured rounds. Every other round reverses their order.
 *
 * Each run uses a new topic and deletes it afterwards. Scenarios that only read use one filled topic for all runs.
 *
 * A failed run is part of the report. The failed system skips the rest of the scenario. Its server is replaced, because
 * the server's state is unknown.
 */
import type { Measurement } from '../report/metrics.ts';
import type { Run, WarmupState } from '../report/report.ts';
import type { LoadProcesses, LoadScenario, RunSize } from '../scenarios/scenario.ts';
import type { SystemUnderTest } from '../systems/system.ts';
import type { ServerPool } from './server-pool.ts';
import { settle } from './settle.ts';
import { isImproving } from './warm-up.ts';

export interface LoadContext {
  readonly servers: ServerPool;
  readonly loads: LoadProcesses;
  readonly runSize: RunSize;
  readonly onRun: (run: Run) => void;
  /** Called after the warm-up of a system. `hasSettled` is false if its results were still improving. */
  readonly onWarm?: (system: SystemUnderTest, runs: number, hasSettled: boolean) => void;
}

/** The length of a new server's first warm-up runs. Longer runs would fill the disk. */
const FIRST_WARMUP_SECONDS = 5;

interface Step {
  readonly warmth: WarmupState | 'warm-up';
  readonly round: number;
  readonly seconds: number;
}

/** Calls `onRun` after each measured run and each failed run. */
export async function runLoad(
  scenario: LoadScenario,
  systems: readonly SystemUnderTest[],
  context: LoadContext,
): Promise<void> {
  const { servers, runSize } = context;
  const { seconds } = runSize;
  if (runSize.freshServers) await servers.discardAll();
  const failed = new Set<SystemUnderTest>();
  const filled = new Map<SystemUnderTest, string>();

  const take = async (system: SystemUnderTest, step: Step): Promise<Measurement> => {
    if (failed.has(system)) return {};
    const run = await runStep(scenario, system, step, filled, context);
    if (run.error !== undefined) {
      failed.add(system);
      await servers.discard(system);
    }
    if (step.warmth !== 'warm-up' || run.error !== undefined) context.onRun(run);
    await settle(step.warmth === 'warm-up' ? 0 : runSize.pauseMs);
    return run.measurement;
  };

  // Leave out the null broker, which serves only to show the upper limit of the clients.
  for (const system of systems.filter(({ storesRecords }) => storesRecords)) {
    const isNew = !servers.isRunning(system, scenario.server);
    if (runSize.freshServers) await take(system, { warmth: 'cold', round: 1, seconds });
    const runs: Measurement[] = [];
    let dueSeconds = isNew && runSize.awaitsMinWarmup ? (system.minWarmupSeconds ?? 0) : 0;
    while (dueSeconds > 0) {
      const run = await take(system, { warmth: 'warm-up', round: runs.length + 1, seconds: FIRST_WARMUP_SECONDS });
      dueSeconds -= run.seconds || FIRST_WARMUP_SECONDS;
      runs.push(run);
    }

    while (!failed.has(system) && runs.length < runSize.maxWarmups && isImproving(runs, scenario.metrics[0]!)) {
      runs.push(await take(system, { warmth: 'warm-up', round: runs.length + 1, seconds: runSize.warmupSeconds }));
    }

    context.onWarm?.(system, runs.length, !isImproving(runs, scenario.metrics[0]!));
    await settle(runSize.pauseMs);
  }

  for (let round = 1; round <= runSize.rounds; round++) {
    for (const system of orderFor(systems, round)) await take(system, { warmth: 'warm', round, seconds });
  }

  for (const [system, topic] of filled) {
    if (!failed.has(system)) await (await servers.get(system, scenario.server)).deleteTopic(topic);
  }
}

/** Reverses the order in every other round, because a run's leftovers, mainly dirty pages, slow down the next run. */
function orderFor(systems: readonly SystemUnderTest[], round: number): readonly SystemUnderTest[] {
  return round % 2 === 0 ? systems.toReversed() : systems;
}

async function runStep(
  scenario: LoadScenario,
  system: SystemUnderTest,
  step: Step,
  filled: Map<SystemUnderTest, string>,
  context: LoadContext,
): Promise<Run> {
  const warmth = step.warmth === 'warm-up' ? 'warm' : step.warmth;
  const identity = { scenario: scenario.name, system: system.name, warmth, round: step.round };

  try {
    const server = await context.servers.get(system, scenario.server);
    const topic = filled.get(system) ?? `${scenario.name}-${step.warmth}-${step.round}`;
    const target = { server, topic, loads: context.loads, seconds: step.seconds, fillBytes: context.runSize.fillBytes };
    if (!filled.has(system)) {
      await server.createTopic(topic, scenario.partitions, server.nodes.length);
      await scenario.fill?.(target);
    }

    if (scenario.fill !== undefined) filled.set(system, topic);
    const measurement = await scenario.run(target);
    if (scenario.fill === undefined) await server.deleteTopic(topic);
    const { failures = 0 } = measurement;
    return failures === 0
      ? { ...identity, measurement }
      : { ...identity, measurement: {}, error: `${failures} records failed` };
  } catch (error) {
    return { ...identity, measurement: {}, error: error instanceof Error ? error.message : String(error) };
  }
}
