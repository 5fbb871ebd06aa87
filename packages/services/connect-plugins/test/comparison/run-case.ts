/** Runs a case with our plugins, as Plugins.java does with the JVM's. */
import { silentLogger } from '@skarab/base';
import {
  ConfigError,
  type ConnectRecord,
  type ConverterPlugin,
  type Data,
  DataError,
  type Encoded,
  type HeaderConverter,
  type Properties,
  pluginContext,
  type TransformPlugin,
} from '@skarab/connector';
import { dateFormat, dateParser } from '../../src/data.ts';
import { plugins } from '../../src/index.ts';

/** A class name without `org.apache.kafka.connect.`, and a configuration. */
export type Stage = readonly [name: string, properties: Properties];

interface ConverterCase {
  from: Stage;
  to: Stage;
  input: string | null;
}
interface TransformCase {
  chain: Stage[];
  record: { topic: string; key?: string; value?: string; isSource?: true };
}
interface DateCase {
  pattern: string;
  zone: string;
  time: number | string;
}
export type Case = ConverterCase | TransformCase | DateCase;

export const EXACT: Stage = [
  'json.JsonConverter',
  { 'decimal.format': 'numeric', 'replace.null.with.default': 'false' },
];
export const HEADER: Stage = ['storage.SimpleHeaderConverter', {}];

const pluginOf = (name: string) => plugins.find(({ className }) => className === `org.apache.kafka.connect.${name}`)!;

export function converterOf([name, properties]: Stage, logger = silentLogger): HeaderConverter {
  const plugin = pluginOf(name) as ConverterPlugin;
  return plugin.createForHeaders!(pluginContext(plugin, properties, { logger }));
}

export function transformOf([name, properties]: Stage, logger = silentLogger) {
  const plugin = pluginOf(name) as TransformPlugin;
  return plugin.create(pluginContext(plugin, properties, { logger }));
}

function bytesOf(text: string | null | undefined): Buffer | null {
  if (text === null || text === undefined) return null;
  return text.startsWith('hex:') ? Buffer.from(text.slice(4), 'hex') : Buffer.from(text);
}

function shown(encoded: Encoded): string {
  if (encoded === null) return 'none';
  return Buffer.from(encoded)
    .toString('latin1')
    .replace(/[^ -~]/g, (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

const [exact, header] = [converterOf(EXACT), converterOf(HEADER)];

function transform({ chain, record: given }: TransformCase): string {
  const [key, value] = [exact.decode('t', bytesOf(given.key)), exact.decode('t', bytesOf(given.value))];
  const headers = [
    { name: 'old', value: 'a' },
    { name: 'other', value: 1 },
    { name: 'old', value: 'b' },
  ];
  const ofSink = given.isSource ? {} : { partition: 3, timestamp: 1767225599123, origin: { offset: 42 } };

  let record: ConnectRecord = {
    topic: given.topic,
    keySchema: key.schema,
    key: key.value,
    valueSchema: value.schema,
    value: value.value,
    headers,
    ...ofSink,
  };

  for (const stage of chain) {
    const result: ConnectRecord | boolean | null = transformOf(stage)(record);
    if (typeof result === 'boolean' || result === null) return String(result ?? 'dropped');
    record = result;
  }

  const text = (data: Data): string => shown(exact.encode('t', data));
  const sides = [
    text({ schema: record.keySchema, value: record.key }),
    text({ schema: record.valueSchema, value: record.value }),
  ];
  return [
    record.topic,
    ...sides,
    ...record.headers!.map((one) => `${one.name}=${shown(header.encode('t', one))}`),
  ].join(' ');
}

function date({ pattern, zone: timeZone, time }: DateCase): string {
  if (typeof time === 'number') return dateFormat(pattern, { timeZone })(time);
  return String(dateParser(pattern, { timeZone, nowMs: Date.UTC(2026, 0) })(time) ?? 'error');
}

/** Returns the result of a case. It is `error` only for the two errors that the contract allows. */
export function runCase(one: Case): string {
  try {
    if ('record' in one) return transform(one);
    if ('zone' in one) return date(one);
    return shown(converterOf(one.to).encode('t', converterOf(one.from).decode('t', bytesOf(one.input))));
  } catch (error) {
    if (error instanceof DataError || error instanceof ConfigError) return 'error';
    throw error;
  }
}
