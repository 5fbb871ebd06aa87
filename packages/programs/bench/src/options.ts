/**
 * Parses the benchmark's command line.
 */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { RunSize } from './scenarios/scenario.ts';
import { type SystemName, systemNames } from './systems/catalogue.ts';
import { resultsDirectory } from './systems/repository.ts';

export interface BenchOptions {
  readonly systems: readonly SystemName[];
  /** The checkout that the system `baseline` runs. */
  readonly baselineDirectory: string | undefined;
  /**
   * Name patterns, where `*` matches any characters. Undefined selects the scenarios of the default or the full run.
   */
  readonly scenarios: readonly string[] | undefined;
  readonly runsAll: boolean;
  readonly isQuick: boolean;
  /** The time for all scenarios together. It is infinite except in the default run, and with `--minutes`. */
  readonly limitSeconds: number;
  /** Compares client libraries instead of brokers. */
  readonly comparesClients: boolean;
  /** Measures `skarab gateway`. */
  readonly measuresGateway: boolean;
  /** Measures the proposals of the rebalancer. */
  readonly measuresRebalancer: boolean;
  /** Measures Connect and its connectors. */
  readonly measuresConnect: boolean;
  /** Measures the stream processing library. */
  readonly measuresStreams: boolean;
  readonly measuresConsole: boolean;
  /** Measures tiered storage. */
  readonly measuresTiering: boolean;
  /** Measures the executable and the images. */
  readonly measuresImages: boolean;
  /** The command that starts another REST proxy to compare with. */
  readonly proxyCommand: string | undefined;
  readonly runSize: RunSize;
  readonly jsonFile: string;
  /** Parent of the servers' data directories. */
  readonly workDirectory: string;
  readonly list: boolean;
  readonly help: boolean;
}

export const usage = `Usage: npm run bench -- [options]

Without options, it compares Skarab with JVM Kafka in the default scenarios, which takes at most 40 minutes.

  --all              run the full catalogue of scenarios; about four hours
  --clients          compare client libraries for Node.js, on the first of the systems; about half an hour
  --gateway          measure skarab gateway: writing records, and open event streams; about six minutes
  --rebalancer       measure proposals for large invented clusters, and the start of the service; about two minutes
  --connect          measure Connect beside the JVM's worker: PostgreSQL, mirroring and sinks; about twelve minutes
  --console          measure the console in Chromium: its start, large clusters, searches and a live view; about five minutes
  --streams          measure @skarab/streams beside Java's Kafka Streams: a map, a count, Nexmark, restores and failover; about fifteen minutes
  --tiered           measure tiered storage beside JVM Kafka with Aiven's plugin; about eight minutes
  --images           measure size, start and memory of the executable and the image, beside JVM Kafka in an image; about four minutes
  --proxy COMMAND    with --gateway: also measure another REST proxy, which this shell command starts at 127.0.0.1:18083 for the brokers in
                     KAFKA_BOOTSTRAP_SERVERS
  --quick            a smoke test with one node, short runs and almost no warm-up; about two minutes
  --scenario A,B     run only these scenarios; * matches any characters
  --systems A,B      any of ${systemNames.join(', ')}; the first is compared with the others; default: skarab,jvm
  --baseline DIR     compare with the built checkout of Skarab in DIR instead of JVM Kafka; it is the system baseline
  --minutes N        shorten warm-ups and drop rounds to end in time; the minimum warm-up and four rounds always run
  --rounds N         measured runs per scenario and system; default: up to 12, with --all 6, with --quick 1, in the other benchmarks 3
  --seconds N        length of a run, which latency scenarios double; default: 2, with --quick 1.2, in the other benchmarks 5
  --work DIR         parent of the servers' data directories; default: the system's temporary directory
  --json FILE        write all results to FILE; default bench-results/TIME.json
  --list             list the scenarios and exit
`;

/** This leaves half a minute of the 40 minutes for the build, and for a last round that is slow. */
const LIMIT_SECONDS = 2370;

const DEFAULT: RunSize = {
  seconds: 2,
  maxWarmups: 40,
  awaitsMinWarmup: true,
  rounds: 12,
  lifecycleRounds: 6,
  fillBytes: 1_000_000_000,
};
const ALL: RunSize = { ...DEFAULT, rounds: 6, lifecycleRounds: 4 };
const QUICK: RunSize = {
  seconds: 1.2,
  maxWarmups: 1,
  awaitsMinWarmup: false,
  rounds: 1,
  lifecycleRounds: 1,
  fillBytes: 200_000_000,
};
/** The benchmarks of the other parts report medians, and need fewer rounds. */
const OTHER: RunSize = { ...DEFAULT, seconds: 5, rounds: 3, lifecycleRounds: 3 };
const OTHER_BENCHMARKS = [
  'clients',
  'gateway',
  'rebalancer',
  'console',
  'streams',
  'connect',
  'tiered',
  'images',
] as const;

/**
 * Parses the arguments.
 *
 * @throws Error that names the wrong option.
 */
export function parseOptions(args: readonly string[], now: Date): BenchOptions {
  const { values } = parseArgs({
    args: [...args],
    options: {
      clients: { type: 'boolean', default: false },
      gateway: { type: 'boolean', default: false },
      rebalancer: { type: 'boolean', default: false },
      console: { type: 'boolean', default: false },
      streams: { type: 'boolean', default: false },
      connect: { type: 'boolean', default: false },
      tiered: { type: 'boolean', default: false },
      images: { type: 'boolean', default: false },
      proxy: { type: 'string' },
      quick: { type: 'boolean', default: false },
      all: { type: 'boolean', default: false },
      scenario: { type: 'string' },
      systems: { type: 'string' },
      baseline: { type: 'string' },
      minutes: { type: 'string' },
      rounds: { type: 'string' },
      seconds: { type: 'string' },
      work: { type: 'string' },
      json: { type: 'string' },
      list: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false, short: 'h' },
    },
  });

  const isOther = OTHER_BENCHMARKS.some((name) => values[name]);
  const unhurried = isOther ? OTHER : values.all ? ALL : DEFAULT;
  const base = values.quick ? QUICK : unhurried;
  const isDefaultRun =
    base === DEFAULT && (values.scenario ?? values.rounds ?? values.seconds ?? values.systems) === undefined;
  const rounds = parsePositive('--rounds', values.rounds, base.rounds);
  if (!Number.isInteger(rounds)) throw new Error(`--rounds must be an integer, not '${values.rounds}'`);

  const lifecycleRounds = values.rounds === undefined ? base.lifecycleRounds : rounds;
  const seconds = parsePositive('--seconds', values.seconds, base.seconds);
  const minutes = parsePositive(
    '--minutes',
    values.minutes,
    isDefaultRun ? LIMIT_SECONDS / 60 : Number.POSITIVE_INFINITY,
  );

  return {
    systems: parseSystems(values.systems ?? (values.baseline === undefined ? 'skarab,jvm' : 'skarab,baseline')),
    baselineDirectory: values.baseline,
    scenarios: values.scenario?.split(','),
    runsAll: values.all,
    isQuick: values.quick,
    limitSeconds: 60 * minutes,
    comparesClients: values.clients,
    measuresGateway: values.gateway,
    measuresRebalancer: values.rebalancer,
    measuresConnect: values.connect,
    measuresConsole: values.console,
    measuresStreams: values.streams,
    measuresTiering: values.tiered,
    measuresImages: values.images,
    proxyCommand: values.proxy,
    runSize: { ...base, rounds, lifecycleRounds, seconds },
    jsonFile: values.json ?? join(resultsDirectory, `${now.toISOString().replaceAll(/[:.]/g, '-')}.json`),
    workDirectory: values.work ?? tmpdir(),
    list: values.list,
    help: values.help,
  };
}

function parseSystems(text: string): SystemName[] {
  return text.split(',').map((name) => {
    const known = systemNames.find((candidate) => candidate === name);
    if (known === undefined) throw new Error(`unknown system '${name}'; choose from ${systemNames.join(', ')}`);
    return known;
  });
}

function parsePositive(option: string, text: string | undefined, fallback: number): number {
  const value = text === undefined ? fallback : Number(text);
  if (!(value > 0)) throw new Error(`${option} must be greater than 0, not '${text}'`);
  return value;
}
