/**
 * The partitioner: it selects the directory for each record, and the rotation time of its file. Source: the
 * partitioners of Confluent's storage connectors.
 */
import { messageOf } from '@skarab/base';
import { DAY_MS, dateFormat, HOUR_MS, zoneOffsets } from '@skarab/base/dates';
import { fieldOf, isFields, timeMsOf } from '@skarab/connect-plugins/data';
import { ConfigError, type Data, DataError, type SinkRecord } from '@skarab/connector';
import { extractorNameOf, partitionerNameOf, type S3Settings } from '../s3-settings.ts';

/** The largest timestamp that `Date` supports. */
const MAX_TIME_MS = 8.64e15;

export interface RecordLocation {
  /** The path under `topics.dir`, starting with the topic name. */
  readonly directory: string;
  /** The record's timestamp, if the partitioner is time-based. */
  readonly timeMs: number | undefined;
}

export class Partitioner {
  /** Whether the directory of a record depends on when the sink receives it. */
  readonly usesWallClock: boolean;
  readonly #settings: S3Settings;
  readonly #periodOf: ((timeMs: number) => string) | undefined;
  readonly #extractor: string;
  readonly #fields: readonly string[];
  readonly #zoneOffsetAt: (timeMs: number) => number;

  /**
   * Creates the partitioner.
   *
   * @throws ConfigError for an invalid `path.format`.
   */
  constructor(settings: S3Settings) {
    this.#settings = settings;
    this.#zoneOffsetAt = zoneOffsets(settings.timezone);
    this.#periodOf = createPeriodNamer(settings);
    this.#extractor = extractorNameOf(settings['timestamp.extractor']);
    this.#fields = partitionerNameOf(settings['partitioner.class']) === 'field' ? settings['partition.field.name'] : [];
    this.usesWallClock = this.#periodOf !== undefined && this.#extractor === 'Wallclock';
  }

  /**
   * Returns the directory for a record.
   *
   * @throws DataError if the record lacks the field or timestamp that the partitioner needs.
   */
  locate(record: SinkRecord, nowMs: number): RecordLocation {
    const { 'directory.delim': delimiter, 's3.schema.partition.affix.type': affix } = this.#settings;
    if (record.value === null)
      return {
        directory: `${record.topic}${delimiter}${this.#settings['tombstone.encoded.partition']}`,
        timeMs: undefined,
      };
    const timeMs = this.#periodOf && this.#timeOf(record, nowMs);
    let path =
      timeMs === undefined
        ? this.#pathSegments(record).join(delimiter)
        : this.#periodOf!(timeMs + this.#zoneOffsetAt(timeMs));
    if (affix !== 'NONE') {
      const name = `schema_name=${escaped(record.valueSchema?.name ?? 'null')}`;
      path = affix === 'PREFIX' ? `${name}${delimiter}${path}` : `${path}${delimiter}${name}`;
    }
    return { directory: `${record.topic}${delimiter}${path}`, timeMs };
  }

  /**
   * Returns the rotation time for files opened at `nowMs`. `rotate.schedule.interval.ms` is aligned to local midnight.
   */
  nextRotationMs(nowMs: number): number {
    const { 'rotate.interval.ms': intervalMs, 'rotate.schedule.interval.ms': scheduleMs } = this.#settings;
    const afterIntervalMs = intervalMs > 0 ? nowMs + intervalMs : Number.POSITIVE_INFINITY;
    if (scheduleMs <= 0) return afterIntervalMs;
    const sinceMidnightMs = (nowMs + this.#zoneOffsetAt(nowMs)) % DAY_MS;
    const nextMs = Math.min((Math.floor(sinceMidnightMs / scheduleMs) + 1) * scheduleMs, DAY_MS);
    return Math.min(afterIntervalMs, nowMs - sinceMidnightMs + nextMs);
  }

  #pathSegments(record: SinkRecord): string[] {
    if (this.#fields.length === 0) return [`partition=${record.origin.partition}`];
    return this.#fields.map((name) => {
      const { value } = nestedField(record, name);
      if (typeof value === 'object' && value !== null)
        throw new DataError(`The field ${name} cannot name a directory; it must be a string, an integer or a boolean`);
      return `${name}=${escaped(String(value))}`;
    });
  }

  #timeOf(record: SinkRecord, nowMs: number): number {
    if (this.#extractor === 'Wallclock') return nowMs;
    const name = this.#settings['timestamp.field'];
    const timeMs = this.#extractor === 'Record' ? record.timestamp : timeIn(nestedField(record, name));
    if (timeMs !== undefined && Math.abs(timeMs) < MAX_TIME_MS - DAY_MS) return timeMs;
    throw new DataError(`The ${this.#extractor === 'Record' ? 'record' : `field ${name}`} has no valid time`);
  }
}

/**
 * Returns a function that maps a local time to its directory name, or undefined if the partitioner is not time-based.
 */
function createPeriodNamer(settings: S3Settings): ((timeMs: number) => string) | undefined {
  const delimiter = settings['directory.delim'];
  const day = ["'year'=YYYY", "'month'=MM", "'day'=dd"].join(delimiter);
  const periods: Partial<Record<string, readonly [durationMs: number, pattern: string]>> = {
    hourly: [HOUR_MS, `${day}${delimiter}'hour'=HH`],
    daily: [DAY_MS, day],
    timebased: [settings['partition.duration.ms'], settings['path.format']],
  };
  const period = periods[partitionerNameOf(settings['partitioner.class'])];
  if (period === undefined) return undefined;
  const [durationMs, pattern] = period;
  const format = compilePathFormat(pattern.endsWith(delimiter) ? pattern.slice(0, -delimiter.length) : pattern);
  let last = { localMs: Number.NaN, name: '' };
  return (timeMs) => {
    const localMs = Math.floor(timeMs / durationMs) * durationMs;
    if (localMs !== last.localMs) last = { localMs, name: format(localMs) };
    return last.name;
  };
}

/** Compiles `path.format`. Confluent uses Joda-Time patterns, where Y is the calendar year, so Y is translated to y. */
function compilePathFormat(pattern: string): (localMs: number) => string {
  try {
    return dateFormat(
      pattern.replace(/'[^']*'|Y/g, (part) => (part === 'Y' ? 'y' : part)),
      { timeZone: 'UTC' },
    );
  } catch (error) {
    throw new ConfigError('path.format', pattern, messageOf(error));
  }
}

/** Escapes slashes as Hive does, so that a field value cannot add a directory level. */
const escaped = (text: string): string => text.replaceAll('/', '%2F');

function nestedField({ valueSchema, value }: SinkRecord, path: string): Data {
  let data: Data = { schema: valueSchema, value };
  for (const name of path.split('.')) {
    const { schema, value: whole } = data;
    const field = schema?.type === 'struct' ? schema.fields.find((one) => one.name === name) : undefined;
    if (schema === undefined ? whole !== null && !isFields(whole) : field === undefined)
      throw new DataError(`The value has no field ${path}`);
    data = { schema: field?.schema, value: isFields(whole) ? fieldOf(whole, name) : null };
  }
  return data;
}

function timeIn({ schema, value }: Data): number | undefined {
  if (typeof value === 'number' || typeof value === 'bigint') return timeMsOf(schema, value) ?? Number(value);
  if (typeof value !== 'string') return timeMsOf(undefined, value);
  if (/^-?\d+$/.test(value)) return Number(value);
  if (!/^\d{4}-\d\d/.test(value)) return undefined;
  // Treat a time without a zone as UTC. JavaScript would use the machine's zone, and two workers could then disagree.
  return Date.parse(/T[\d:.]+$/.test(value) ? `${value}Z` : value);
}
