/**
 * Measures writes through a gateway and with the Kafka protocol. It uses 1, 16 and 100 clients, each with one request
 * in flight.
 */
import type { Progress } from '@skarab/command-line';
import { now, Samples } from '@skarab/load';
import { cpuSecondsOf, residentOf } from '../process/proc-stat.ts';
import { formatValue } from '../report/metrics.ts';
import type { RunSize } from '../scenarios/scenario.ts';
import { summarize } from '../stats/summary.ts';
import type { GatewayCase } from './gateway-case.ts';
import { type GatewayLoad, gatewayLoads, type LoadClient, type LoadTarget } from './gateway-loads.ts';

type Results = Readonly<Record<(typeof RESULT_NAMES)[number], number>>;

const RESULT_NAMES = ['records/s', 'p50 ms', 'p99 ms', 'CPU µs/request', 'MiB'] as const;
const CLIENTS = [1, 16, 100];

export const writeCase: GatewayCase = {
  name: 'write',
  about: "records written over HTTP and by Kafka's protocol; about five minutes",
  run: (...args) => measureLoads(gatewayLoads, ...args),
};

/** Returns the rows of a table. */
export async function measureLoads(
  loads: readonly GatewayLoad[],
  target: LoadTarget,
  pid: number,
  { rounds, seconds }: RunSize,
  progress: Progress,
): Promise<string[][]> {
  const rows: string[][] = [];
  for (const load of loads)
    for (const clients of CLIENTS) {
      const runs: Results[] = [];
      for (let round = 0; round < rounds; round++)
        runs.push(await measure(load, clients, target, load.isDirect ? process.pid : pid, seconds));
      const medians = RESULT_NAMES.map((result) => formatValue(summarize(runs.map((run) => run[result]))!.median));
      rows.push([load.name, String(clients), ...medians]);
      progress.print(rows.at(-1)!.join(' | '));
    }
  return [['load', 'clients', ...RESULT_NAMES], ...rows];
}

/** Measures one load. `pid` is the ID of the process whose cost is measured. */
async function measure(
  load: GatewayLoad,
  count: number,
  target: LoadTarget,
  pid: number,
  seconds: number,
): Promise<Results> {
  const clients = await load.open(target, count);
  try {
    await writeFor(clients, seconds / 2);
    const cpuSeconds = (): number => cpuSecondsOf(pid) ?? Number.NaN;
    const start = now();
    const used = cpuSeconds();
    const samples = await writeFor(clients, seconds);
    return {
      'records/s': (samples.count * load.records * 1000) / (now() - start),
      'p50 ms': samples.at(0.5),
      'p99 ms': samples.at(0.99),
      'CPU µs/request': ((cpuSeconds() - used) * 1e6) / samples.count,
      MiB: residentOf(pid)?.nowMiB ?? Number.NaN,
    };
  } finally {
    await Promise.all(clients.map((client) => client.close()));
  }
}

/** Lets all clients write for `seconds`, and returns the duration of each write. */
async function writeFor(clients: readonly LoadClient[], seconds: number): Promise<Samples> {
  const samples = new Samples();
  const endMs = now() + seconds * 1000;
  await Promise.all(
    clients.map(async (client) => {
      while (now() < endMs) {
        const start = now();
        await client.write();
        samples.add(now() - start);
      }
    }),
  );
  return samples;
}
