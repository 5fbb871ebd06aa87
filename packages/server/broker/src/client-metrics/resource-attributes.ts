/**
 * Adds attributes to the `Resource` messages in OpenTelemetry metrics data.
 *
 * Only the outer layers of the Protocol Buffers message are read; metrics are copied as they are.
 * Source: opentelemetry/proto/metrics/v1/metrics.proto.
 */
import { CorruptDataError, getOrInsert } from '@skarab/base';
import { delimited, encodeAttributes } from '@skarab/telemetry';

interface Field {
  readonly number: number;
  /** The bytes of the whole field, including its tag. */
  readonly raw: Buffer;
  /** The bytes of a length-delimited field; undefined for numbers. */
  readonly value: Buffer | undefined;
}

/** Protocol Buffers field numbers in the messages MetricsData, ResourceMetrics, Resource and KeyValue. */
const RESOURCE_METRICS = 1;
const RESOURCE = 1;
const SCOPE_METRICS = 2;
const ATTRIBUTE = 1;
const KEY = 1;

const LENGTH_DELIMITED = 2;
/**
 * Limits the number of distinct resources in one push, because the broker adds attributes to each resource. Real
 * clients send a single resource.
 */
const MAX_RESOURCES = 16;
/**
 * Limits how many fields are parsed in a message of a given size. Real metrics have at most one outer field per 50
 * bytes.
 */
const MIN_BYTES_PER_FIELD = 32;
const ALWAYS_ALLOWED_FIELDS = 1000;
const EMPTY = new Uint8Array();

/**
 * Returns `metrics` (a MetricsData message) with `attributes` added to every resource. They replace any attributes of
 * the same name that the client has sent. Java clients repeat their resource for every metric, so equal resources are
 * merged. Several results can be concatenated to form one message.
 *
 * @throws CorruptDataError
 */
export function withResourceAttributes(metrics: Uint8Array, attributes: ReadonlyMap<string, string>): Buffer {
  const fields = new FieldReader(ALWAYS_ALLOWED_FIELDS + metrics.length / MIN_BYTES_PER_FIELD);
  const added = encodeAttributes(ATTRIBUTE, Object.fromEntries(attributes));
  const groups = new Map<string, { readonly head: readonly Field[]; readonly scopes: Buffer[] }>();

  for (const { number, value } of fields.of(metrics)) {
    if (number !== RESOURCE_METRICS || value === undefined) continue;
    const [scopes, head] = partition([...fields.of(value)], (field) => field.number === SCOPE_METRICS);
    const key = head.map(({ raw }) => raw.toString('latin1')).join('');
    const group = getOrInsert(groups, key, () => ({ head, scopes: [] }));
    if (groups.size > MAX_RESOURCES) throw new CorruptDataError('too many resources in client metrics');
    for (const { raw } of scopes) group.scopes.push(raw);
  }

  return Buffer.concat(
    [...groups.values()].map(({ head, scopes }) => {
      const [resources, rest] = partition(head, (field) => field.number === RESOURCE);
      const kept = resources.flatMap(({ value }) => keptFields(fields, value, attributes));
      const resource = delimited(RESOURCE, Buffer.concat(kept), ...added);
      return delimited(RESOURCE_METRICS, resource, Buffer.concat(rest.map(({ raw }) => raw)), Buffer.concat(scopes));
    }),
  );
}

/** Returns the fields of a resource, except for the attributes that the broker replaces with its own. */
function keptFields(
  fields: FieldReader,
  resource: Buffer | undefined,
  replaced: ReadonlyMap<string, string>,
): Buffer[] {
  const kept: Buffer[] = [];
  for (const { number, raw, value } of fields.of(resource)) {
    const isReplaced =
      number === ATTRIBUTE &&
      [...fields.of(value)].some((field) => field.number === KEY && replaced.has(field.value?.toString() ?? ''));
    if (!isReplaced) kept.push(raw);
  }
  return kept;
}

function partition<T>(items: readonly T[], isFirst: (item: T) => boolean): [T[], T[]] {
  return [items.filter(isFirst), items.filter((item) => !isFirst(item))];
}

/** Reads a limited number of fields, so that a client cannot block the event loop. */
class FieldReader {
  #left: number;

  constructor(maxFields: number) {
    this.#left = maxFields;
  }

  *of(message: Uint8Array = EMPTY): Generator<Field> {
    for (const field of fieldsOf(message)) {
      if (--this.#left < 0) throw new CorruptDataError('too many fields in client metrics');
      yield field;
    }
  }
}

function* fieldsOf(message: Uint8Array): Generator<Field> {
  const bytes = Buffer.from(message.buffer, message.byteOffset, message.byteLength);
  let at = 0;

  const varint = (): number => {
    let value = 0;
    for (let factor = 1; at < bytes.length && factor < 2 ** 70; factor *= 128) {
      const byte = bytes[at++]!;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
    throw new CorruptDataError('malformed number in client metrics');
  };

  while (at < bytes.length) {
    const start = at;
    const tag = varint();
    const type = tag % 8;
    let length = type === LENGTH_DELIMITED ? varint() : 0;
    const valueAt = at;
    if (type === 0) varint();
    else if (type === 1) length = 8;
    else if (type === 5) length = 4;
    else if (type !== LENGTH_DELIMITED) throw new CorruptDataError(`unknown type ${type} of a field in client metrics`);

    at += length;
    if (at > bytes.length) throw new CorruptDataError('truncated field in client metrics');
    yield {
      number: Math.floor(tag / 8),
      raw: bytes.subarray(start, at),
      value: type === LENGTH_DELIMITED ? bytes.subarray(valueAt, at) : undefined,
    };
  }
}
