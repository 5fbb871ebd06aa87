export { type Clock, ConfigError, type Logger, type Random, sleep, type TopicPartition } from '@skarab/base';
export { JavaPattern } from '@skarab/base/java-regex';
export { DataError, PermanentError, RetriableError } from './contract/errors.ts';
export type {
  Connector,
  ConnectorContext,
  PluginContext,
  PluginIdentity,
  PluginMetrics,
  Problem,
  Sample,
} from './contract/plugin.ts';
export {
  defineSink,
  type PositionReset,
  type SinkConnector,
  type SinkOffsetChange,
  type SinkTask,
  type SinkTaskContext,
} from './contract/sink.ts';
export {
  defineSource,
  type SourceBatch,
  type SourceConnector,
  type SourceItem,
  type SourceOffsetChange,
  type SourceTask,
  type SourceTaskContext,
  type SourceTransaction,
  type TopicState,
  type TransactionEnd,
} from './contract/source.ts';
export {
  type Converter,
  type ConverterPlugin,
  defineConverter,
  definePredicate,
  defineTransform,
  type Encoded,
  type HeaderConverter,
  type Plugin,
  type PredicatePlugin,
  type Transform,
  type TransformPlugin,
} from './contract/stages.ts';
export { Decimal } from './data/decimal.ts';
export { parseJson, stringifyJson } from './data/json.ts';
export type {
  ConnectRecord,
  Data,
  Header,
  LogPosition,
  PartitionOffset,
  RecordOrigin,
  SinkRecord,
  SourceKey,
  SourcePosition,
  SourceRecord,
} from './data/record.ts';
export {
  type ArraySchema,
  type Field,
  LogicalType,
  type MapSchema,
  type PrimitiveSchema,
  type PrimitiveType,
  perSchema,
  type Schema,
  type SchemaDetails,
  type StructSchema,
  schemaOf,
} from './data/schema.ts';
export { WholeFloat } from './data/whole-float.ts';
export {
  type PluginSetting,
  type PluginSettings,
  type Properties,
  type Range,
  readSettings,
  type SettingOptions,
  type SettingsOf,
  setting,
  withoutPrefix,
} from './settings/setting.ts';
export * from './testing/index.ts';
