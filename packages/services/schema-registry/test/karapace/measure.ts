/**
 * Measures registries one after the other: `node measure.ts URL[,PID]…`. Prints requests per second and the 99th
 * percentile of their duration. Given the ID of the registry's process, on Linux, it also prints the CPU time and
 * memory.
 */
import { usageOf } from '../process-usage.ts';

const CLIENTS = 8;
const ROUNDS = 1;
const REGISTRATIONS = 300;
const LOOKUPS = 3000;

async function measure(name: string, count: number, request: (i: number) => Promise<Response>): Promise<void> {
  const durations: number[] = [];
  const startMs = performance.now();
  const client = async (first: number): Promise<void> => {
    for (let i = first; i < count; i += CLIENTS) {
      const sentMs = performance.now();
      const response = await request(i);
      await response.arrayBuffer();
      if (!response.ok) throw new Error(`${name}: ${response.status}`);
      durations.push(performance.now() - sentMs);
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, (_, first) => client(first)));
  const perSecond = (count * 1000) / (performance.now() - startMs);
  const p99 = durations.sort((a, b) => a - b)[Math.floor(count * 0.99)]!;
  console.log(`${name}: ${perSecond.toFixed(0)}/s, p99 ${p99.toFixed(0)} ms`);
}

const run = Date.now();
for (let round = 0; round < ROUNDS; round++)
  for (const [url, pid] of process.argv.slice(2).map((argument) => argument.split(','))) {
    const startCpuMs = pid === undefined ? 0 : usageOf(Number(pid)).cpuMs;
    await measure(`${url} registrations`, REGISTRATIONS, (i) => {
      const fields = Array.from({ length: 10 }, (_, n) => ({ name: `field${n}`, type: 'string' }));
      const schema = JSON.stringify({ type: 'record', name: `R${run}_${round}_${i}`, fields });
      const headers = { 'content-type': 'application/vnd.schemaregistry.v1+json' };
      const body = JSON.stringify({ schema });
      return fetch(`${url}/subjects/s${run}-${round}-${i}/versions`, { method: 'POST', headers, body });
    });
    await measure(`${url} lookups`, LOOKUPS, (i) => fetch(`${url}/schemas/ids/${(i % 200) + 20}`));
    if (pid === undefined) continue;
    const { cpuMs, megabytes } = usageOf(Number(pid));
    console.log(`${url}: ${cpuMs - startCpuMs} ms of CPU time, ${megabytes} MB`);
  }
