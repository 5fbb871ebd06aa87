/**
 * The transforms and converters between a task and Kafka. They work on one record at a time, and return a promise only
 * if a converter does.
 */
import type { ConsumerRecord, ProducerRecord } from '@skarab/client';
import {
  type ConnectRecord,
  type Converter,
  type ConverterPlugin,
  type Data,
  type Encoded,
  type Header,
  type HeaderConverter,
  type Plugin,
  type PredicatePlugin,
  type RecordOrigin,
  readSettings,
  type SinkRecord,
  type Transform,
  type TransformPlugin,
} from '@skarab/connector';
import {
  aliasesIn,
  conditionConfig,
  converterUse,
  type PluginUse,
  requirePredicateAlias,
  stageUse,
} from '../core/connector-config.ts';
import { requirePluginCode } from '../core/plugin-catalogue.ts';
import type { JobScope } from './job-scope.ts';

/** A processing stage of a record, as named in the DLQ header `__connect.errors.stage`. */
export interface Stage {
  readonly name:
    | 'TRANSFORMATION'
    | 'KEY_CONVERTER'
    | 'VALUE_CONVERTER'
    | 'HEADER_CONVERTER'
    | 'KAFKA_PRODUCE'
    | 'TASK_PUT';
  readonly className: string;
}

export type EncodedRecord = ProducerRecord<string | Uint8Array, string | Uint8Array>;
export type Eventually<Value> = Value | Promise<Value>;

const BYTE_ARRAY_CONVERTER = 'org.apache.kafka.connect.converters.ByteArrayConverter';

export class RecordStages {
  /** The stage that ran most recently. After an exception, it is the stage that failed. */
  current: Stage;
  readonly #transforms: readonly (Stage & { readonly apply: Transform })[];
  readonly #key: Stage & { readonly converter: Converter };
  readonly #value: Stage & { readonly converter: Converter };
  readonly #header: Stage & { readonly converter: HeaderConverter };
  #consumed: ConsumerRecord | undefined;
  readonly #headerOf = (name: string): Uint8Array | null | undefined => this.#consumed?.header(name);

  /**
   * Creates the converters and transforms.
   *
   * @throws ConfigError
   */
  constructor(scope: JobScope, headerConverter?: string) {
    const { config, worker } = scope.spec;
    const converterFor = (role: 'key' | 'value') => {
      const { plugin, context, className } = load<ConverterPlugin>(scope, converterUse(role, config, worker));
      const converter = plugin.create!(context, role === 'key');
      scope.defer(() => converter.close?.());
      return { className, converter };
    };
    this.#key = { name: 'KEY_CONVERTER', ...converterFor('key') };
    this.#value = { name: 'VALUE_CONVERTER', ...converterFor('value') };
    const withDefault = headerConverter === undefined ? config : { 'header.converter': headerConverter, ...config };
    const { plugin, context, className } = load<ConverterPlugin>(scope, converterUse('header', withDefault, worker));
    this.#header = { name: 'HEADER_CONVERTER', className, converter: plugin.createForHeaders!(context) };
    this.#transforms = aliasesIn('transforms', config).map((alias) => createTransform(scope, alias));
    this.current = this.#key;
  }

  /** Whether records pass through byte for byte: there are no transforms, and all converters are ByteArrayConverter. */
  get keepsBytes(): boolean {
    const converters = [this.#key, this.#value, this.#header];
    return this.#transforms.length === 0 && converters.every(({ className }) => className === BYTE_ARRAY_CONVERTER);
  }

  /**
   * Transforms and serializes a source record. Returns null if a transform drops it.
   *
   * Code path: connect-source, step 2 — applies the transforms, and converts headers, key and value to bytes.
   */
  encode(given: ConnectRecord): Eventually<EncodedRecord | null> {
    const record = this.#transform(given);
    if (record === null) return null;
    this.current = this.#key;
    const key = this.#key.converter.encode(record.topic, { schema: record.keySchema, value: record.key ?? null });
    return key instanceof Promise
      ? key.then((bytes) => this.#encodeValue(record, bytes))
      : this.#encodeValue(record, key);
  }

  /**
   * Deserializes and transforms a consumed record. Returns null if a transform drops it.
   *
   * Code path: connect-sink, step 2 — converts key, value and headers from bytes, and applies the transforms. The
   * record keeps its original topic, partition and offset in `origin`.
   */
  decode(consumed: ConsumerRecord, origin: RecordOrigin): Eventually<SinkRecord | null> {
    this.#consumed = consumed;
    this.current = this.#key;
    const key = this.#key.converter.decode(consumed.topic, consumed.keyBytes, this.#headerOf);
    if (key instanceof Promise) return key.then((data) => this.#decodeValue(consumed, origin, data));
    return this.#decodeValue(consumed, origin, key);
  }

  #encodeValue(record: ConnectRecord, key: Encoded): Eventually<EncodedRecord> {
    this.current = this.#value;
    const value = this.#value.converter.encode(record.topic, {
      schema: record.valueSchema,
      value: record.value ?? null,
    });
    return value instanceof Promise
      ? value.then((bytes) => this.#encoded(record, key, bytes))
      : this.#encoded(record, key, value);
  }

  #encoded(
    { topic, partition, timestamp, headers: given }: ConnectRecord,
    key: Encoded,
    value: Encoded,
  ): EncodedRecord {
    this.current = this.#header;
    const headers = given?.map((header) => [header.name, this.#header.converter.encode(topic, header)] as const);
    return { topic, partition, timestamp, key, value, headers };
  }

  #decodeValue(consumed: ConsumerRecord, origin: RecordOrigin, key: Data): Eventually<SinkRecord | null> {
    this.current = this.#value;
    const value = this.#value.converter.decode(consumed.topic, consumed.valueBytes, this.#headerOf);
    if (value instanceof Promise) return value.then((data) => this.#decoded(consumed, origin, key, data));
    return this.#decoded(consumed, origin, key, value);
  }

  #decoded(consumed: ConsumerRecord, origin: RecordOrigin, key: Data, value: Data): SinkRecord | null {
    const { topic, partition, timestamp } = consumed;
    const timestampType = consumed.timestampType === 'LogAppendTime' ? 'LogAppendTime' : 'CreateTime';
    this.current = this.#header;
    const headers: Header[] = [];
    for (const header of consumed.headers)
      headers.push({ name: header.key, ...this.#header.converter.decode(topic, header.value) });

    const decoded: SinkRecord = {
      topic,
      partition,
      keySchema: key.schema,
      key: key.value,
      valueSchema: value.schema,
      value: value.value,
      timestamp: timestamp < 0 ? undefined : timestamp,
      headers,
      origin,
      timestampType,
    };
    const record = this.#transform(decoded) as SinkRecord | null;
    return record === null || record.origin === origin ? record : { ...record, origin, timestampType };
  }

  #transform(given: ConnectRecord): ConnectRecord | null {
    let record: ConnectRecord | null = given;
    for (const stage of this.#transforms) {
      this.current = stage;
      record = stage.apply(record);
      if (record === null) break;
    }
    return record;
  }
}

function load<Kind extends Plugin>(scope: JobScope, { setting, className, type, properties }: PluginUse) {
  const plugin = requirePluginCode<Kind>(scope.plugins.require(setting, className, [type]));
  return { plugin, className: plugin.className, context: scope.pluginContext(plugin, properties) };
}

function createTransform(scope: JobScope, alias: string): Stage & { readonly apply: Transform } {
  const { config } = scope.spec;
  const use = stageUse('transforms', alias, config);
  const { plugin, context, className } = load<TransformPlugin>(scope, use);
  const transform = plugin.create(context);
  const condition = requirePredicateAlias(alias, config);
  if (condition === undefined) return { name: 'TRANSFORMATION', className, apply: transform };
  const predicate = load<PredicatePlugin>(scope, stageUse('predicates', condition, config));
  const test = predicate.plugin.create(predicate.context);
  const { negate } = readSettings(conditionConfig, use.properties);
  return {
    name: 'TRANSFORMATION',
    className,
    apply: (record) => (test(record) === negate ? record : transform(record)),
  };
}
