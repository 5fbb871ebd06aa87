/** The interfaces of the stages between a connector and Kafka: transforms, predicates and converters. */
import type { ConnectRecord, Data } from '../data/record.ts';
import type { PluginSettings } from '../settings/setting.ts';
import type { PluginContext, PluginIdentity } from './plugin.ts';
import type { SinkConnector } from './sink.ts';
import type { SourceConnector } from './source.ts';

/**
 * Returns the record, a changed copy such as `{ ...record, topic }`, or null to drop it.
 *
 * @throws DataError
 */
export type Transform = (record: ConnectRecord) => ConnectRecord | null;

/** A single message transform (SMT). Create it with `defineTransform`. */
export interface TransformPlugin<Table extends PluginSettings = PluginSettings> extends PluginIdentity<Table> {
  /** Identifies the kind of plugin. */
  readonly kind: 'transformation';
  /**
   * Creates the transform for one task. Validation calls it too, so it must not open anything.
   *
   * @throws ConfigError
   */
  create(context: PluginContext<Table>): Transform;
}

/** Decides whether a transform applies to a record. Create it with `definePredicate`. */
export interface PredicatePlugin<Table extends PluginSettings = PluginSettings> extends PluginIdentity<Table> {
  /** Identifies the kind of plugin. */
  readonly kind: 'predicate';
  /**
   * Creates the predicate for one task.
   *
   * @throws ConfigError
   */
  create(context: PluginContext<Table>): (record: ConnectRecord) => boolean;
}

/** The bytes of a key, a value or a header. A string is written as UTF-8. */
export type Encoded = string | Uint8Array | null;

/**
 * Converts the keys or the values of one task. Its methods return a promise only if they must wait, such as for a
 * registry.
 *
 * @throws DataError
 * @throws RetriableError
 */
export interface Converter {
  /** Converts a value to bytes. */
  encode(topic: string, data: Data): Encoded | Promise<Encoded>;
  /**
   * Converts bytes to a value. It should return the same schema object for equal schemas. `header` returns the value of
   * the record's last header with a given name.
   */
  decode(
    topic: string,
    bytes: Uint8Array | null,
    header: (name: string) => Uint8Array | null | undefined,
  ): Data | Promise<Data>;
  /** Releases the converter's resources. */
  close?(): void | Promise<void>;
}

/**
 * Converts the values of headers.
 *
 * @throws DataError
 */
export interface HeaderConverter {
  /** Converts a value to bytes. */
  encode(topic: string, data: Data): Encoded;
  /** Converts bytes to a value. */
  decode(topic: string, bytes: Uint8Array | null): Data;
}

/** A converter for keys and values, for headers, or for both. Create it with `defineConverter`. */
export interface ConverterPlugin<Table extends PluginSettings = PluginSettings> extends PluginIdentity<Table> {
  /** Identifies the kind of plugin. */
  readonly kind: 'converter';
  /**
   * Creates the converter for `key.converter` or `value.converter`. It must not connect yet.
   *
   * @throws ConfigError
   */
  create?(context: PluginContext<Table>, isKey: boolean): Converter;
  /**
   * Creates the converter for `header.converter`.
   *
   * @throws ConfigError
   */
  createForHeaders?(context: PluginContext<Table>): HeaderConverter;
}

/** Anything that a package can offer in its export `plugins`. */
export type Plugin = SourceConnector | SinkConnector | TransformPlugin | PredicatePlugin | ConverterPlugin;

/** Defines a single message transform. */
export function defineTransform<Table extends PluginSettings>(
  transform: Omit<TransformPlugin<Table>, 'kind'>,
): TransformPlugin<Table> {
  return { kind: 'transformation', ...transform };
}

/** Defines a predicate. */
export function definePredicate<Table extends PluginSettings>(
  predicate: Omit<PredicatePlugin<Table>, 'kind'>,
): PredicatePlugin<Table> {
  return { kind: 'predicate', ...predicate };
}

/** Defines a converter. */
export function defineConverter<Table extends PluginSettings>(
  converter: Omit<ConverterPlugin<Table>, 'kind'>,
): ConverterPlugin<Table> {
  return { kind: 'converter', ...converter };
}
