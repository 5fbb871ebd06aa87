/**
 * Parses the command line of `npm run fuzz`.
 */
import { parseArgs } from 'node:util';
import { parseInteger, parseMinutes } from '../../../tools/options/option-values.ts';

export interface FuzzArguments {
  readonly isCluster: boolean;
  readonly nodes: readonly number[];
  readonly durationMs: number;
  readonly seed: number;
  readonly hasThreads: boolean;
  readonly largest: boolean;
  readonly replay: string | undefined;
  readonly jvm: boolean;
  readonly help: boolean;
}

export const usage = `Usage: npm run fuzz -- [options]

Without --cluster, feeds damaged messages and record batches to the decoders, in this process.
With --cluster, sends invalid requests of every API and version to real nodes while a small application runs. A finding
is a node that crashes, hangs, uses too much memory, stops responding to an API, logs an internal error or loses a
record. The requests that cause a finding are reduced and written to a file for --replay.

  --cluster       send requests to real nodes
  --nodes N,…     cluster sizes, one run each in turn; default 1,3
  --minutes N     duration, may be a fraction; default 1
  --seed N        seed of the requests; default: taken from the clock
  --threads       give the nodes threads, connect with TLS, and send many large compressed batches
  --largest       send only requests with as many elements as a node accepts, in each of their arrays
  --replay FILE   send the requests of a finding
  --jvm           test JVM Kafka instead
  -h, --help      print this text

Exit code: 1 if there are findings, 2 for an error such as an invalid option.
`;

/** @throws Error with a one-sentence description of an invalid argument. */
export function parseOptions(args: readonly string[], nowMs: number): FuzzArguments {
  const { values } = parseArgs({
    args: [...args],
    options: {
      cluster: { type: 'boolean', default: false },
      nodes: { type: 'string', default: '1,3' },
      minutes: { type: 'string', default: '1' },
      seed: { type: 'string', default: String(nowMs % 1_000_000) },
      threads: { type: 'boolean', default: false },
      largest: { type: 'boolean', default: false },
      replay: { type: 'string' },
      jvm: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });

  return {
    isCluster: values.cluster,
    nodes: values.nodes.split(',').map((count) => parseInteger('--nodes', count, 1)),
    durationMs: parseMinutes('--minutes', values.minutes),
    seed: parseInteger('--seed', values.seed, 0),
    hasThreads: values.threads,
    largest: values.largest,
    replay: values.replay,
    jvm: values.jvm,
    help: values.help,
  };
}
