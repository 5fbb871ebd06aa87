/**
 * `npm run chaos`: kills, pauses and restarts real nodes under load, and checks that nothing is lost. options.ts
 * describes the command line.
 */
import { exitOnSignals } from '../../../harness/cluster/exit-on-signals.ts';
import { requireKafkaJvm } from '../../../harness/kafka-jvm/jvm.ts';
import { skarab } from '../../../harness/raw-client/brokers.ts';
import { type ChaosReport, type FaultReport, runChaos } from './chaos.ts';
import type { LoadReport } from './client-load.ts';
import { findClients } from './clients.ts';
import { type ChaosArguments, parseOptions, usage } from './options.ts';
import { drawShape } from './shape.ts';

function gapTable(faults: readonly FaultReport[], clients: readonly string[]): string[] {
  const kinds = Map.groupBy(faults, ({ kind, isSole }) => (isSole ? kind : 'before recovery from the last'));
  return [...kinds].map(([kind, of]) => {
    const waits = clients.map((client) => {
      const gaps = of.map(({ gapMs }) => gapMs[client]!).sort((a, b) => a - b);
      return `${client} ${gaps[gaps.length >> 1]} (${gaps.at(-1)})`;
    });
    return `  ${kind.padEnd(30)} ${String(of.length).padStart(3)} times: ${waits.join(', ')}`;
  });
}

function loadLine({ client, acknowledgedRecords, givenUp, firstGivenUp }: LoadReport): string {
  const line = `  ${client.padEnd(10)} ${acknowledgedRecords} records acknowledged`;
  return givenUp === 0 ? line : [`${line}; GAVE UP ${givenUp} times:`, ...firstGivenUp].join('\n    ');
}

function summary(report: ChaosReport): string {
  const { seed, nodes, durationMs, loads, faults, errors, violations } = report;
  return [
    `${nodes} nodes, ${Math.round(durationMs / 1000)} s, ${faults.length} faults (seed ${seed})`,
    ...loads.map(loadLine),
    'longest time without an acknowledgement in any partition, by fault and client: median (maximum) in ms',
    ...gapTable(
      faults,
      loads.map(({ client }) => client),
    ),
    `errors of the raw client: ${JSON.stringify(errors)}`,
    violations.length === 0
      ? 'all acknowledged records are in the log once and in order; all replicas are identical'
      : `VIOLATIONS:\n  ${violations.join('\n  ')}`,
  ].join('\n');
}

async function main({ production, jvm, json, help, clients: wanted, ...options }: ChaosArguments): Promise<void> {
  if (help) {
    console.log(usage);
    return;
  }
  const distribution = jvm ? await requireKafkaJvm() : skarab;
  if (distribution === undefined)
    throw new Error('JVM Kafka is not installed; install it with tests/harness/kafka-jvm/kafka-jvm');
  const say = (line: string): void => console.error(line);
  const clients = await findClients(production ? ['raw'] : wanted, say);
  if (clients.length === 0) throw new Error('none of the requested clients is available on this machine');
  using shape = production ? drawShape(options.seed) : undefined;
  if (shape !== undefined) say(shape.description);
  const report = await runChaos({ ...options, shape, clients, distribution, say });
  console.log(json ? JSON.stringify(report, null, 2) : summary(report));
  const isSuccess = report.violations.length === 0 && report.loads.every(({ givenUp }) => givenUp === 0);
  process.exitCode = isSuccess ? 0 : 1;
}

exitOnSignals();

try {
  await main(parseOptions(process.argv.slice(2), Date.now()));
} catch (error) {
  console.error(`chaos: ${error instanceof Error ? error.message : String(error)}; see npm run chaos -- --help`);
  process.exit(2);
}
