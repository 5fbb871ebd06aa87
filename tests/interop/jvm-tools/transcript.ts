/**
 * Runs the same tool calls against Skarab and JVM Kafka and compares the transcripts.
 *
 * A transcript has one entry per call with the command line, the exit code and the output. Values that differ between
 * any two brokers, such as ports, IDs, times and directories, are masked. Lists are sorted if Kafka's order is that of
 * a hash map. With SKARAB_INTEROP_BROKER=jvm, both brokers are JVM Kafka, which shows whether a script is
 * deterministic.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { type Distribution, type KafkaJvm, requireKafkaJvm, type ToolServer } from '../../harness/kafka-jvm/jvm.ts';
import { recordedFromJvm } from '../../harness/recordings.ts';
import { type BrokerProcess, skarab, startBroker, type ToolResult } from '../harness.ts';
import { requireApis } from '../served-apis.ts';

export interface CallOptions {
  readonly input?: string | Uint8Array;
  readonly timeoutMs?: number;
  /** Additional replacements for both output streams. */
  readonly mask?: readonly (readonly [RegExp, string])[];
  /** Sorts the lines, because their order is undefined. */
  readonly sorted?: boolean;
  /** Omits the call from the transcript. */
  readonly unrecorded?: boolean;
}

export interface Entry {
  readonly call: string;
  readonly code: number;
  readonly stdout: readonly string[];
  readonly stderr: readonly string[];
}

/** SKARAB_INTEROP_SHOW=1 prints the transcripts with the duration of each call. */
const showing = process.env['SKARAB_INTEROP_SHOW'] === '1';

/** Calls tools on one broker and records the transcript. */
export class Session {
  readonly broker: BrokerProcess;
  readonly jvm: KafkaJvm;
  readonly entries: Entry[];
  readonly #tools: ToolServer;

  constructor(broker: BrokerProcess, jvm: KafkaJvm, tools: ToolServer, entries: Entry[] = []) {
    this.broker = broker;
    this.entries = entries;
    this.jvm = jvm;
    this.#tools = tools;
  }

  get bootstrapServers(): string {
    return this.broker.bootstrapServers;
  }

  /** Calls a tool with `--bootstrap-server`. Arguments in a string are separated by spaces. */
  async tool(name: string, args: string | readonly string[], options: CallOptions = {}): Promise<ToolResult> {
    const words = typeof args === 'string' ? args.split(' ').filter((word) => word !== '') : args;
    const startedMs = performance.now();
    const result = await this.#tools.tool(name, withServer(name, words, this.bootstrapServers), options);
    if (showing) console.error(`${Math.round(performance.now() - startedMs)} ms: ${name} ${words.join(' ')}`);
    if (options.unrecorded !== true) this.record(`${name} ${words.join(' ')}`, result, options);
    return result;
  }

  /** Records a call that was made in another way. */
  record(call: string, result: ToolResult, options: CallOptions = {}): void {
    const lines = (text: string): string[] => {
      const masked = this.#mask(text, options.mask ?? []).split('\n');
      if (masked.at(-1) === '') masked.pop();
      return options.sorted === true ? masked.sort() : masked;
    };
    const entry = { code: result.code, stdout: lines(result.stdout), stderr: lines(withoutLog(result.stderr)) };
    this.entries.push({ call: this.#mask(call, options.mask ?? []), ...entry });
  }

  #mask(text: string, extra: CallOptions['mask'] & {}): string {
    const { port, controllerPort, dataDir } = this.broker;
    const usual: readonly (readonly [RegExp, string])[] = [
      ...extra,
      [new RegExp(RegExp.escape(dataDir), 'g'), 'DATA_DIR'],
      [new RegExp(`\\b${port}\\b`, 'g'), 'PORT'],
      [new RegExp(`\\b${controllerPort}\\b`, 'g'), 'CONTROLLER_PORT'],
      [/\b(TopicId: |directory\.?[iI]d[=:] ?"?|Topic ID: )[\w-]{22}/g, '$1ID'],
      [/\tat [\w.$/<>]+\(.*\)$/gm, '\tat …'],
      [/^(\tat …\n?)+/gm, '\tat …\n'],
      [/^\t\.\.\. \d+ more$/gm, '\t… more'],
      // kafka-acls prints sets in an order that differs from one JVM to the next, and indents their first line
      // differently.
      [/^ \t(?=\(principal=)/gm, '\t'],
    ];
    const masked = usual.reduce((rest, [pattern, word]) => rest.replace(pattern, word), text);
    return masked
      .replace(/(?<=\tConfigs: ).*/g, (list) => list.split(',').sort().join(','))
      .replace(/(?<=only supports operations \[).*(?=\])/g, (list) => list.split(', ').sort().join(', '));
  }
}

/** Adds the server. kafka-cluster requires its command first; other tools accept any order. */
function withServer(name: string, words: readonly string[], server: string): string[] {
  const option = ['--bootstrap-server', server];
  return name === 'cluster' ? [...words, ...option] : [...option, ...words];
}

/** Removes log lines from stderr, because they are not deterministic. */
function withoutLog(text: string): string {
  return text
    .split('\n')
    .filter(
      (line) => !/^\[\d{4}-\d\d-\d\d /.test(line) && !line.startsWith('The consumer rebalance protocol (KIP-848)'),
    )
    .join('\n');
}

export interface CompareOptions {
  /** The test is skipped if the broker does not support these APIs. */
  readonly needs?: readonly string[];
  /** Configuration of all brokers. */
  readonly properties?: Readonly<Record<string, string>>;
  /** Number of single-node clusters for the script; default 1. */
  readonly brokers?: number;
}

/** Receives one session per broker; all sessions share a transcript. */
export type Script = (session: Session, ...others: Session[]) => Promise<void>;

/** Runs the script on Skarab and asserts that its transcript equals the recorded one of JVM Kafka. */
export async function compareWithJvm(
  t: TestContext,
  script: Script,
  { needs = [], properties = {}, brokers = 1 }: CompareOptions = {},
): Promise<void> {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const start = (distribution: Distribution): Promise<BrokerProcess[]> =>
    Promise.all(Array.from({ length: brokers }, () => startBroker(t, distribution, properties)));
  const ours = await start(process.env['SKARAB_INTEROP_BROKER'] === 'jvm' ? jvm : skarab);
  if (!(await requireApis(t, ours[0]!, needs))) return;
  const tools = jvm.toolServer();
  t.after(() => tools.close());
  const sessions = (of: readonly BrokerProcess[], entries: Entry[] = []): Session[] =>
    of.map((broker) => new Session(broker, jvm, tools, entries));
  const actual = await transcriptOf(script, sessions(ours));
  const ask = async (): Promise<readonly Entry[]> => transcriptOf(script, sessions(await start(jvm)));
  await assertLikeJvm(t, actual, [script, properties, brokers], ask);
}

/**
 * Asserts that a transcript equals the recorded one, or else the one that `ask` gets from JVM Kafka now. Tools print
 * some sets in an order that differs from one JVM to the next, so only a run of the same tool process can prove a
 * difference.
 */
export async function assertLikeJvm(
  t: TestContext,
  actual: readonly Entry[],
  inputs: readonly unknown[],
  ask: () => Promise<readonly Entry[]>,
): Promise<void> {
  if (isDeepStrictEqual(actual, await recordedFromJvm(t, inputs, ask))) return;
  t.diagnostic('the transcript differs from the recording, and is compared with a running JVM Kafka');
  assert.deepEqual(actual, await ask());
}

async function transcriptOf(script: Script, sessions: readonly Session[]): Promise<readonly Entry[]> {
  const [session, ...others] = sessions as [Session, ...Session[]];
  try {
    await script(session, ...others);
  } catch (error) {
    throw new Error(`the script failed after:\n${showTranscript(session.entries)}`, { cause: error });
  }
  if (showing) console.log(showTranscript(session.entries));
  return session.entries;
}

/** Formats a transcript for people. */
function showTranscript(entries: readonly Entry[]): string {
  const show = ({ call, code, stdout, stderr }: Entry): string =>
    [`$ ${call}`, ...stdout, ...stderr.map((line) => `! ${line}`), ...(code === 0 ? [] : [`exit ${code}`]), ''].join(
      '\n',
    );
  return entries.map(show).join('\n');
}
