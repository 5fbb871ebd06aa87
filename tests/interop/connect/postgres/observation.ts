/** Runs scripts on a worker, and compares the topics of two such runs. */
import { parseJson, stringifyJson } from '@skarab/connector';
import type { StoredMessage, TestBroker } from '@skarab/testing';
import type { WorkerProcess } from '../../../harness/connect/worker-process.ts';
import { until } from '../../../harness/eventually.ts';
import type { Postgres } from '../../../harness/postgres/postgres.ts';
import { sourceConfig } from './pipeline.ts';
import type { Script } from './scripts.ts';

/** The records of each topic as JSON. Most of it repeats, so a record is a list of indexes into `parts`. */
export interface Observation {
  readonly parts: string[];
  readonly topics: Record<string, string[]>;
}

const PART_BORDER =
  /(?="(?:before|after|source|transaction|headers|payload|c_bool)":|\{"type":"struct")|(?<="field":"(?:id|c_point|c_bools)"\},)|(?="(?:optional":true,"name":"[\w.]+\.Value"))/;

function packed(json: string, parts: string[]): string {
  const indexOf = (part: string): number => (parts.includes(part) ? parts.indexOf(part) : parts.push(part) - 1);
  return json.split(PART_BORDER).map(indexOf).join(' ');
}

/** Returns the records of each topic as JSON. */
export function recordsOf({ parts, topics }: Observation): [topic: string, records: string[]][] {
  return Object.entries(topics).map(([topic, records]) => [
    topic,
    records.map((record) => record.replace(/(\d+) ?/g, (_, index) => parts[index]!)),
  ]);
}

/** Runs a script with all its connectors, and adds their topics to `observation`. */
export async function observe(
  script: Script,
  postgres: Postgres,
  broker: TestBroker,
  worker: WorkerProcess,
  observation: Observation,
): Promise<void> {
  const { database } = script;
  const names = Object.keys(script.connectors);

  await using admin = (await broker.client()).admin();
  const topics = async (): Promise<string[]> => (await admin.listTopics()).map(({ name }) => name);

  const catchUp = async (count: number): Promise<void> => {
    for (const name of names)
      await until(async () => {
        await worker.rest.reaches(name, 'RUNNING');
        const topic = `${name}.public.zz_done`;
        return (await topics()).includes(topic) && (await broker.messages(topic)).length === count;
      }, `${name} has caught up`);
  };

  await postgres.query(`create database ${database}`);
  await postgres.query(
    [...script.before, 'create table zz_done (id int primary key); insert into zz_done values (1)'],
    database,
  );
  for (const [name, settings] of Object.entries(script.connectors))
    await worker.rest.run(name, sourceConfig(postgres, name, { 'database.dbname': database, ...settings }));
  await catchUp(1);

  await postgres.query(script.after, database);
  await postgres.query('insert into zz_done values (2)', database);
  await catchUp(2);
  for (const name of names) await worker.rest.call('DELETE', `/connectors/${name}`);
  for (const topic of (await topics()).sort()) {
    if (!names.some((name) => topic.split('.').includes(name))) continue;
    const messages = (await broker.messages(topic)).slice(0, topic.includes('heartbeat') ? 1 : undefined);
    observation.topics[topic] = messages.map((message) => packed(describe(message), observation.parts));
  }
}

/** Masks times, positions and ids, which differ between two runs. */
function masked(json: string): string {
  return json
    .replace(/"(ts_ms|ts_us|ts_ns|txId|lsn)":\d+/g, '"$1":1')
    .replace(/"sequence":"(\\.|[^"])*"/g, (sequence) => sequence.replace(/\d+/g, '1'))
    .replace(/MessageId@\w+/, 'MessageId@1')
    .replace(/"id":"\d+:\d+"/g, '"id":"1:1"');
}

function describe(message: StoredMessage): string {
  const part = (text: unknown): string => masked(String(text));
  const headers = Object.entries(message.headers).map(
    ([name, value]) => `${name}=${name.endsWith('runId') ? '' : value}`,
  );
  const timestamp = message.timestamp.getFullYear() < 2025 ? message.timestamp.getTime() : 1;
  return `{"key":${part(message.key)},"value":${part(message.value)},"headers":${JSON.stringify(headers.join(' '))},"timestamp":${timestamp}}`;
}

/** Returns one line for each place at which two observations differ, with both values. */
export function differences(expected: Observation, actual: Observation): string[] {
  const [theirs, ours] = [leavesOf(expected), leavesOf(actual)];
  return [...new Set([...theirs.keys(), ...ours.keys()])]
    .filter((path) => theirs.get(path) !== ours.get(path))
    .map((path) => `${path}: ${theirs.get(path)} -> ${ours.get(path)}`);
}

/** Divides records down to their columns, and schemas down to the schemas of columns. */
function leavesOf(observation: Observation): Map<string, string> {
  const leaves = new Map<string, string>();
  const addValue = (path: string, value: unknown, depth: number): void => {
    if (depth === 0 || value === null || typeof value !== 'object') leaves.set(path, stringifyJson(value));
    else for (const [name, inner] of Object.entries(value)) addValue(`${path}.${name}`, inner, depth - 1);
  };

  const addSchema = (path: string, schema: { fields?: { field: string }[] } | null, depth: number): void => {
    if (depth === 0 || schema?.fields === undefined) return void leaves.set(path, stringifyJson(schema));
    leaves.set(path, stringifyJson({ ...schema, fields: schema.fields.map(({ field }) => field) }));
    for (const field of schema.fields) addSchema(`${path}.${field.field}`, field as object, depth - 1);
  };

  for (const [topic, records] of recordsOf(observation))
    for (const [index, json] of records.entries()) {
      const { key, value, ...rest } = parseJson(json) as Record<string, { schema: object; payload: unknown } | null>;
      addValue(`${topic}#${index}`, rest, 1);
      for (const [name, part] of Object.entries({ key, value })) {
        addValue(`${topic}#${index} ${name}`, part ? part.payload : 'absent', 2);
        if (part) addSchema(`${topic}#${index} ${name}Schema`, part.schema, 2);
      }
    }

  return leaves;
}
