export type { Duration } from '@skarab/base';
export { long, nullable, sessionWindowed, type Windowed } from './core/formats/serdes.ts';
export type { CallContext } from './core/operators/async-calls.ts';
export type { TaskRole } from './core/runtime/assignment.ts';
export type {
  KeyRange,
  KeyValueReader,
  KeyValueWriter,
  SessionWriter,
  Store,
  Timestamped,
  VersionedReader,
  VersionedWriter,
  WindowEntry,
  WindowReader,
  WindowWriter,
} from './core/state/store-types.ts';
export { StreamsError } from './core/streams-error.ts';
export type {
  DropReason,
  ErrorHandler,
  Header,
  RecordFailure,
  RecordMetadata,
  TaskEvent,
} from './core/task/task-ports.ts';
export type { Cogroup } from './dsl/cogroup.ts';
export type { GlobalTable } from './dsl/global-table.ts';
export type {
  AggregationOptions,
  Aggregator,
  AsyncOptions,
  Emit,
  ForeignKeyOptions,
  GlobalJoinOptions,
  GraceOptions,
  Guarded,
  InitializerOptions,
  Input,
  Joiner,
  KeyValue,
  LookupOptions,
  Named,
  Output,
  RepartitionOptions,
  ResultKey,
  ResultOptions,
  SerdeOf,
  Serdes,
  SessionMergeOptions,
  SessionWindows,
  SinkOptions,
  SlidingWindows,
  SourceOptions,
  StoreOfTable,
  StoreOptions,
  StreamJoinOptions,
  StreamOf,
  SuppressOptions,
  Sync,
  TableOf,
  TableOptions,
  TimeWindows,
  ToTableOptions,
  WindowedOptions,
  Windows,
} from './dsl/options.ts';
export type {
  OpenStores,
  OutputRecord,
  ProcessContext,
  ProcessOptions,
  ProcessTimer,
  Results,
  Stores,
  TimerContext,
} from './dsl/process-options.ts';
export type { GroupedStream, GroupedTable, Stream, Table } from './dsl/stream.ts';
export { windowed } from './dsl/time-windows.ts';
export { type StreamsTopic, topic } from './dsl/topic.ts';
export { type StoreDeclaration, type TableSourceOptions, Topology, type TopologyOptions } from './dsl/topology.ts';
export {
  type KeyOwner,
  type KeyValueQuery,
  NotOwnerError,
  type QueryOptions,
  type StoreQuery,
  type VersionedQuery,
  type WindowQuery,
} from './host/query-types.ts';
export { type Streams, startStreams, type TaskStatus } from './host/streams.ts';
export type { CheckCode, RestoreProgress, StreamsEvent, TaskPhase, WarningCode } from './host/streams-events.ts';
export type { StreamsOptions } from './host/streams-options.ts';
export type { MemberAddress } from './host/streams-settings.ts';
export { TestDriver, type TestDriverOptions, type TestInput, type TestOutput } from './testing/index.ts';
