/**
 * The raw load generator as a process. It uses the Java driver's line protocol (see process/line-process.ts):
 *
 *   raw-produce bootstrap=HOST:PORT topic=NAME partitions=12 size=65536 connections=1 window=8 seconds=5 acks=-1
 *   [requests=N]
 *   raw-fetch   … batches=N (the batches per partition, which raw-produce must have written with the same size)
 *   backfill    bootstrap=HOST:PORT topic=NAME partitions=12 connections=4 seconds=5
 *   handshakes  bootstrap=HOST:PORT caFile=PEM-FILE connections=16 seconds=5
 *   logins      bootstrap=HOST:PORT mechanism=PLAIN user=NAME password=TEXT connections=16 seconds=5
 *
 * The broker at `bootstrap` must lead all partitions; `skarab load` finds the leaders itself. It is one process: on
 * more than two cores a multi-threaded broker can be faster than this generator.
 */
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { messageOf } from '@skarab/base';
import {
  awaitLeaders,
  connect,
  type LoadMarks,
  type RawLoadOptions,
  type RawLoadResult,
  rawFetch,
  rawProduce,
  singleLeader,
} from '@skarab/load';
import { type ApiInfo, fetchApi, produceApi } from '@skarab/protocol';
import { parseAddress } from '../wire/address.ts';
import { backfill } from './backfill.ts';
import { handshakes } from './handshakes.ts';
import { logins } from './logins.ts';

const print = (line: string): void => void process.stdout.write(`${line}\n`);

const marks: LoadMarks = { onBegin: () => print('BEGIN'), onEnd: () => print('END') };

/** The `key=value` options of one line. */
class Options {
  readonly #values: ReadonlyMap<string, string>;

  constructor(words: readonly string[]) {
    this.#values = new Map(words.map((word) => [word.slice(0, word.indexOf('=')), word.slice(word.indexOf('=') + 1)]));
  }

  text(key: string): string {
    const value = this.#values.get(key);
    if (value === undefined) throw new Error(`missing option ${key}`);
    return value;
  }

  number(key: string, fallback: number): number {
    const value = Number(this.#values.get(key) ?? fallback);
    if (Number.isNaN(value)) throw new Error(`option ${key} is not a number`);
    return value;
  }
}

async function run(load: string, options: Options): Promise<RawLoadResult> {
  if (load === 'handshakes') {
    const handshakeOptions = {
      address: parseAddress(options.text('bootstrap')),
      caCert: readFileSync(options.text('caFile'), 'utf8'),
      connections: options.number('connections', 1),
      seconds: options.number('seconds', 5),
    };
    return handshakes(handshakeOptions, marks);
  }

  if (load === 'logins') {
    const loginOptions = {
      address: parseAddress(options.text('bootstrap')),
      mechanism: options.text('mechanism'),
      user: options.text('user'),
      password: options.text('password'),
      connections: options.number('connections', 1),
      seconds: options.number('seconds', 5),
    };
    return logins(loginOptions, marks);
  }

  if (load === 'backfill') return backfill(await resolveOptions(options, fetchApi), marks);

  const isProduce = load === 'raw-produce';
  if (!isProduce && load !== 'raw-fetch') throw new Error(`unknown load ${load}`);

  const rawOptions = await resolveOptions(options, isProduce ? produceApi : fetchApi);
  return isProduce
    ? rawProduce(rawOptions, options.number('acks', -1), marks)
    : rawFetch(rawOptions, options.number('batches', 1), marks);
}

/** Completes the options with the topic ID and the API version. It requests both from the broker. */
async function resolveOptions(options: Options, api: ApiInfo): Promise<RawLoadOptions> {
  const address = parseAddress(options.text('bootstrap'));
  const partitions = options.number('partitions', 12);
  const client = await connect(address);
  try {
    return {
      leaders: singleLeader(address, partitions),
      topic: await awaitLeaders(client, options.text('topic'), partitions),
      size: options.number('size', 65_536),
      connections: options.number('connections', 1),
      window: options.number('window', 8),
      seconds: options.number('seconds', 5),
      requests: options.number('requests', Number.POSITIVE_INFINITY),
      version: client.versionOf(api),
    };
  } finally {
    client.close();
  }
}

function asJson({ requests, bytes, seconds, latencies }: RawLoadResult): string {
  const [p50Ms, p99Ms, p999Ms, maxMs] = [0.5, 0.99, 0.999, 1].map((quantile) => latencies.at(quantile));
  return JSON.stringify({ requests, bytes, seconds, p50Ms, p99Ms, p999Ms, maxMs });
}

print('READY');
for await (const line of createInterface(process.stdin)) {
  const [load = '', ...words] = line.trim().split(/\s+/);
  try {
    print(`RESULT ${asJson(await run(load, new Options(words)))}`);
  } catch (error) {
    print(`ERROR ${(messageOf(error)).replaceAll(/\s+/g, ' ')}`);
  }
}
