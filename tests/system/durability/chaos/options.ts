/**
 * Parses the command line of `npm run chaos`.
 */
import { parseArgs } from 'node:util';
import { parseInteger, parseMinutes, parseNames } from '../../../../tools/options/option-values.ts';
import type { ChaosOptions } from './chaos.ts';

export const CLIENT_NAMES = ['raw', 'java', 'franz-go'] as const;
export type ClientName = (typeof CLIENT_NAMES)[number];

export interface ChaosArguments
  extends Omit<ChaosOptions, 'distribution' | 'clients' | 'properties' | 'shape' | 'say'> {
  /** Without duplicates. */
  readonly clients: readonly ClientName[];
  /** Draws the configuration from the seed. */
  readonly production: boolean;
  /** Tests JVM Kafka instead of Skarab. */
  readonly jvm: boolean;
  readonly json: boolean;
  readonly help: boolean;
}

export const usage = `Usage: npm run chaos -- [options]

Kills, pauses and restarts the nodes of a cluster while idempotent producers write. Fails if an acknowledged record is
lost, duplicated or reordered, or if replicas differ.

  --nodes N         number of nodes, each both broker and controller; default 3
  --clients NAMES   clients that produce, separated by commas; default raw,java,franz-go. Clients that are not available
                    on this machine are skipped, or cause an error if CI=true
  --partitions N    partitions per client; default 4
  --minutes N       duration of the faults, may be a fraction; default 1
  --seed N          seed of the faults; default: taken from the clock
  --max-pause-ms N  longest pause of a node; default 3000
  --no-rolling      skip the clean restart of each node at the end
  --production      draw disks, TLS, threads, tiering, retention, racks and hosts from the seed, and add faults of disks;
                    only the raw client takes part
  --jvm             test JVM Kafka instead
  --json            print the report as JSON; progress always goes to standard error
  -h, --help        print this text

Exit code: 1 if a record was lost or a client gave up, 2 for an error such as an invalid option.
`;

/** @throws Error with a one-sentence description of an invalid argument. */
export function parseOptions(args: readonly string[], nowMs: number): ChaosArguments {
  const { values } = parseArgs({
    args: [...args],
    options: {
      nodes: { type: 'string', default: '3' },
      clients: { type: 'string', default: CLIENT_NAMES.join(',') },
      partitions: { type: 'string', default: '4' },
      minutes: { type: 'string', default: '1' },
      seed: { type: 'string', default: String(nowMs % 1_000_000) },
      'max-pause-ms': { type: 'string', default: '3000' },
      'no-rolling': { type: 'boolean', default: false },
      production: { type: 'boolean', default: false },
      jvm: { type: 'boolean', default: false },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });

  return {
    nodes: parseInteger('--nodes', values.nodes, 1),
    clients: parseNames('--clients', values.clients, CLIENT_NAMES),
    partitions: parseInteger('--partitions', values.partitions, 1),
    durationMs: parseMinutes('--minutes', values.minutes),
    seed: parseInteger('--seed', values.seed, 0),
    maxPauseMs: parseInteger('--max-pause-ms', values['max-pause-ms'], 0),
    rolling: !values['no-rolling'],
    production: values.production,
    jvm: values.jvm,
    json: values.json,
    help: values.help,
  };
}
