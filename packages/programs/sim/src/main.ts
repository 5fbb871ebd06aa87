/**
 * `npm run sim`: runs scenarios and prints a line per run. Options: `options.ts`, or `npm run sim -- --help`.
 */
import { messageOf } from '@skarab/base';
import { Progress } from '@skarab/command-line';
import { parseOptions, type SimOptions, usage } from './options.ts';
import { run } from './run.ts';

interface Total {
  passed: number;
  failed: number;
  events: number;
  virtualMs: number;
  acknowledged: number;
}

async function runAll({
  scenarios,
  firstSeed,
  seeds,
  seconds,
  printsRuns,
  printsNodeLogs,
  json,
}: SimOptions): Promise<Total> {
  const total: Total = { passed: 0, failed: 0, events: 0, virtualMs: 0, acknowledged: 0 };
  const endMs = performance.now() + seconds * 1000;
  const progress = new Progress(process.stderr);

  const print = (line: string): void => {
    progress.clear();
    console.log(line);
  };

  for (let seed = firstSeed; performance.now() <= endMs && seed < firstSeed + seeds; seed++) {
    for (const scenario of scenarios) {
      if (performance.now() > endMs) break;
      progress.update('Runs', total.passed + total.failed, seeds * scenarios.length);
      const { name } = scenario;

      try {
        const result = await run(scenario, seed, printsNodeLogs);
        total.passed++;
        total.events += result.events;
        total.virtualMs += result.virtualMs;
        total.acknowledged += result.acknowledged;
        if (!printsRuns) continue;
        print(json ? JSON.stringify({ scenario: name, seed, ...result }) : `${name} ${seed}: ${textOf(result)}`);
      } catch (error) {
        total.failed++;
        const why = error instanceof Error ? error.stack : String(error);
        print(json ? JSON.stringify({ scenario: name, seed, error: why }) : `${name} ${seed}: FAILED ${why}`);
      }
    }
  }

  progress.clear();
  return total;
}

function textOf(results: object): string {
  return Object.entries(results)
    .map(([name, value]) => `${name} ${value}`)
    .join(', ');
}

async function main(): Promise<void> {
  // Overwrites released request buffers, so that a read after the release fails.
  process.env['SKARAB_OVERWRITE_RELEASED'] = '1';
  const options = parseOptions(process.argv.slice(2));
  if (options.help) {
    process.stdout.write(usage);
    return;
  }
  const startMs = performance.now();
  const total = await runAll(options);
  const seconds = Number(((performance.now() - startMs) / 1000).toFixed(1));
  console.log(options.json ? JSON.stringify({ ...total, seconds }) : `${textOf(total)} in ${seconds} s`);
  process.exitCode = total.failed === 0 ? 0 : 1;
}

try {
  await main();
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 2;
}
