/** Runs the null broker and the raw load generator as processes, as the benchmark does. */
// Needs Linux, as the benchmark does.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { LineProcess } from '../src/process/line-process.ts';
import type { Run } from '../src/report/report.ts';
import { runLifecycle } from '../src/runner/run-lifecycle.ts';
import { LoadRunner } from '../src/runner/run-load.ts';
import { ServerPool } from '../src/runner/server-pool.ts';
import { selectScenarios } from '../src/scenarios/catalogue.ts';
import type { LoadScenario, RunSize } from '../src/scenarios/scenario.ts';
import { nullSystem } from '../src/systems/catalogue.ts';
import { rawLoadProgram } from '../src/systems/repository.ts';
import { ONE_NODE } from '../src/systems/server-kind.ts';
import type { SystemUnderTest } from '../src/systems/system.ts';

const runSize: RunSize = {
  seconds: 0.2,
  maxWarmups: 1,
  awaitsMinWarmup: false,
  rounds: 2,
  lifecycleRounds: 2,
  fillBytes: 2_000_000,
};

const NEVER = Number.POSITIVE_INFINITY;

async function runLoad(scenario: LoadScenario, system: SystemUnderTest, servers: ServerPool, raw: LineProcess) {
  const runs: Run[] = [];
  const listeners = { onRun: (run: Run) => void runs.push(run), onWarmupRun: () => {}, onNotWarm: () => {} };
  const context = { servers, loads: { raw, driver: raw }, runSize, deadlineMs: NEVER, ...listeners };
  await new LoadRunner(scenario, context).run([system]);
  return runs;
}

async function setUp(t: TestContext): Promise<{ servers: ServerPool; raw: LineProcess; workDirectory: string }> {
  const workDirectory = mkdtempSync(join(tmpdir(), 'bench-test-'));
  const servers = new ServerPool(workDirectory);
  const raw = await LineProcess.start('raw load', { program: process.execPath, args: [rawLoadProgram] });
  t.after(async () => {
    await raw.close();
    await servers.keepOnly(undefined);
    rmSync(workDirectory, { recursive: true });
  });
  return { servers, raw, workDirectory };
}

test('raw loads run on the null broker', async (t) => {
  const { servers, raw } = await setUp(t);
  const runs: Run[] = [];
  for (const scenario of selectScenarios(['raw-produce-64k-4conn', 'raw-fetch-16k-1conn'])) {
    if (scenario.kind !== 'load') throw new Error('not a load');
    runs.push(...(await runLoad(scenario, nullSystem, servers, raw)));
  }
  assert.deepEqual(
    runs.map(({ scenario, system, round, error }) => [scenario, system, round, error]),
    ['raw-produce-64k-4conn', 'raw-fetch-16k-1conn'].flatMap((name) =>
      [1, 2].map((round) => [name, 'null', round, undefined]),
    ),
  );
  for (const { measurement } of runs) {
    assert.ok((measurement.requests ?? 0) > 0 && (measurement.mbPerSecond ?? 0) > 0);
    assert.ok((measurement.p50Ms ?? 0) > 0 && (measurement.p99Ms ?? 0) >= (measurement.p50Ms ?? 0));
  }
});

test('a run with a fault has no results, and the next round uses the same server', async (t) => {
  const { servers, raw } = await setUp(t);
  const pids = new Set<number>();
  const lags = [900, 1];
  const scenario: LoadScenario = {
    ...(selectScenarios(['replication'])[0] as LoadScenario),
    server: ONE_NODE,
    run: async ({ server }) => {
      pids.add(server.pids[0]!);
      return { p50Ms: 5, lagMs: lags.shift()! };
    },
  };

  const [late, inTime] = await runLoad(scenario, nullSystem, servers, raw);
  assert.match(late!.error!, /the rate was not sustained/);
  assert.deepEqual([late!.measurement, inTime!.measurement, pids.size], [{}, { p50Ms: 5, lagMs: 1 }, 1]);
});

test('after its deadline, a scenario ends its warm-up, says so, and has four rounds', async (t) => {
  const { servers, raw } = await setUp(t);
  const events: string[] = [];
  const scenario: LoadScenario = {
    ...(selectScenarios(['produce-1k'])[0] as LoadScenario),
    run: async () => ({ brokerUsPerRecord: 1, jitPercent: 50 }),
  };

  await new LoadRunner(scenario, {
    servers,
    loads: { raw, driver: raw },
    runSize: { ...runSize, rounds: 12, maxWarmups: 40 },
    deadlineMs: 0,
    onWarmupRun: () => void events.push('warm-up'),
    onNotWarm: () => void events.push('not warm'),
    onRun: ({ round }) => void events.push(String(round)),
  }).run([{ ...nullSystem, storesRecords: true }]);
  assert.deepEqual(events, ['warm-up', 'not warm', '1', '2', '3', '4']);
});

test('a load process reports errors and accepts further loads', async (t) => {
  const { raw } = await setUp(t);
  await assert.rejects(raw.run('raw-produce', { topic: 'x' }, 5000), /missing option bootstrap/);
  await assert.rejects(raw.run('unknown', {}, 5000), /unknown load unknown/);
  await raw.close();
  await assert.rejects(raw.run('raw-produce', {}, 5000), /raw load exited/);
});

test('if a server does not start, the run fails and the other systems continue', async (t) => {
  const { servers, raw, workDirectory } = await setUp(t);
  const broken = { ...nullSystem, startCommand: () => ({ program: process.execPath, args: ['-e', 'throw "no"'] }) };
  const runs: Run[] = [];
  const onRun = (run: Run): void => void runs.push(run);
  const [load] = selectScenarios(['raw-produce-64k-4conn']);
  const [lifecycle] = selectScenarios(['cold-start']);
  if (load?.kind !== 'load' || lifecycle?.kind !== 'lifecycle') throw new Error('unexpected kind of scenario');

  runs.push(...(await runLoad(load, broken, servers, raw)));
  const context = { workDirectory, loads: { raw, driver: raw }, runSize };
  await runLifecycle(lifecycle, [broken, nullSystem], context, NEVER, onRun);
  assert.deepEqual(
    runs.map(({ scenario, error }) => [scenario, error?.split('\n')[0]]),
    [
      ['raw-produce-64k-4conn', 'null exited during startup:'],
      ['cold-start', 'null exited during startup:'],
      ['cold-start', undefined],
      ['cold-start', undefined],
    ],
  );
});
