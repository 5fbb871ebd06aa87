export { AssertionError, assert } from './assert.ts';
export {
  readInt16,
  readInt32,
  readInt64,
  readSaturatedInt64,
  readUint32,
  saturate,
  writeInt16,
  writeInt32,
  writeInt64,
} from './big-endian.ts';
export { type ByteSource, type FileRegion, readBytes, releaseBytes, toBytes } from './byte-source.ts';
export { type Clock, foregroundClock, systemClock, type Timer } from './clock.ts';
export { ConcurrencyLimit, ConcurrencyLimits } from './concurrency-limit.ts';
export { copyBytes } from './copy-bytes.ts';
export { addDecodedItems, addDecodedSize, boundedJson, decodedSizeOf, withDecodingBudget } from './decoded-size.ts';
export { type Duration, durationMs } from './duration.ts';
export {
  ConfigError,
  CorruptDataError,
  KafkaError,
  messageOf,
  NewerFormatError,
  StateError,
  StorageError,
  stackOf,
  TransportError,
  UnknownFormatError,
} from './errors.ts';
export { type BackoffSettings, backoffMs, ExponentialBackoff } from './exponential-backoff.ts';
export {
  checkVersion,
  checkVersionPrefix,
  isNewerVersion,
  parseVersioned,
  versionInPrefix,
} from './format-version.ts';
export { FORMATS, type FormatId } from './formats.ts';
export { freeMemory } from './free-memory.ts';
export { getOrInsert } from './get-or-insert.ts';
export { memoryShare, NODES_ON_HOST_VARIABLE, nodesOnHost } from './host-share.ts';
export { KAFKA_VERSION } from './kafka-version.ts';
export { keepingAlive } from './keeping-alive.ts';
export { loadLibc } from './libc.ts';
export { listed } from './listed.ts';
export { listenError } from './listen-error.ts';
export { LevelledLogger, LOGGER_LEVELS, type LoggerLevel, LogLevels, ROOT_LOGGER } from './log-levels.ts';
export { type LogFields, type Logger, silentLogger } from './logger.ts';
export { nearest } from './nearest.ts';
export { crypto } from './node-crypto.ts';
export { readCached } from './page-cache.ts';
export { PriorityQueue } from './priority-queue.ts';
export { type Random, seededRandom } from './random.ts';
export { realTimers } from './real-timers.ts';
export { holdMemory, ReusedMemory, releaseMemory } from './reused-memory.ts';
export { logSlowPaths, reportSlowPath, slowPaths } from './slow-paths.ts';
export { lacksSse42 } from './sse42.ts';
export { startThread } from './start-thread.ts';
export { finishInTurns, finishNow, type Steps } from './steps.ts';
export { systemRandom } from './system-random.ts';
export { mapSliced, TimeSlice } from './time-slice.ts';
export { reasonInvalidTopicName } from './topic-name.ts';
export { partitionKeyOf, partitionName, type TopicPartition } from './topic-partition.ts';
export {
  hexUuid,
  isUuid,
  METADATA_TOPIC_ID,
  randomHexUuid,
  randomUuid,
  type Uuid,
  uuidFromBytes,
  uuidToBytes,
  ZERO_UUID,
} from './uuid.ts';
export { nextTurn, sleep, withDeadline } from './waiting.ts';
export { withinCpuTime } from './within-cpu-time.ts';
export { wrapWords } from './wrap-words.ts';
