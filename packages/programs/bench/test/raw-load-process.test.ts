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
import { runLoad } from '../src/runner/run-load.ts';
import { ServerPool } from '../src/runner/server-pool.ts';
import { scenarios, selectScenarios } from '../src/scenarios/catalogue.ts';
import type { RunSize } from '../src/scenarios/scenario.ts';
import { nullSystem } from '../src/systems/catalogue.ts';
import { rawLoadProgram } from '../src/systems/repository.ts';

const runSize: RunSize = {
  seconds: 0.2,
  warmupSeconds: 0.1,
  maxWarmups: 1,
  awaitsMinWarmup: false,
  rounds: 2,
  lifecycleRounds: 2,
  fillBytes: 2_000_000,
  pauseMs: 1,
  freshServers: false,
};

async function setUp(t: TestContext): Promise<{ servers: ServerPool; raw: LineProcess; workDirectory: string }> {
  const workDirectory = mkdtempSync(join(tmpdir(), 'bench-test-'));
  const servers = new ServerPool(workDirectory);
  const raw = await LineProcess.start('raw load', { program: process.execPath, args: [rawLoadProgram] });
  t.after(async () => {
    await raw.close();
    await servers.discardAll();
    rmSync(workDirectory, { recursive: true });
  });
  return { servers, raw, workDirectory };
}

test('raw loads run on the null broker', async (t) => {
  const { servers, raw } = await setUp(t);
  const runs: Run[] = [];
  for (const scenario of selectScenarios(scenarios, ['raw-produce-64k-4conn', 'raw-fetch-16k-1conn'], true)) {
    if (scenario.kind !== 'load') throw new Error('not a load');
    const context = { servers, loads: { raw, driver: raw }, runSize, onRun: (run: Run) => void runs.push(run) };
    await runLoad(scenario, [nullSystem], context);
  }
  assert.deepEqual(
    runs.map(({ scenario, system, warmth, round, error }) => [scenario, system, warmth, round, error]),
    ['raw-produce-64k-4conn', 'raw-fetch-16k-1conn'].flatMap((name) =>
      [1, 2].map((round) => [name, 'null', 'warm', round, undefined]),
    ),
  );
  for (const { measurement } of runs) {
    assert.ok((measurement.requests ?? 0) > 0 && (measurement.mbPerSecond ?? 0) > 0);
    assert.ok((measurement.p50Ms ?? 0) > 0 && (measurement.p99Ms ?? 0) >= (measurement.p50Ms ?? 0));
  }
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
  const [load] = selectScenarios(scenarios, ['raw-produce-64k-4conn'], true);
  const [lifecycle] = selectScenarios(scenarios, ['cold-start'], true);
  if (load?.kind !== 'load' || lifecycle?.kind !== 'lifecycle') throw new Error('unexpected kind of scenario');

  await runLoad(load, [broken], { servers, loads: { raw, driver: raw }, runSize, onRun });
  await runLifecycle(lifecycle, [broken, nullSystem], { workDirectory, loads: { raw, driver: raw }, runSize }, onRun);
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
