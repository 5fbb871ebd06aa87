/**
 * Generates requests of all APIs and versions from a seed. Some are valid except for one field, others consist mostly
 * of invalid values.
 */
import { Buffer } from 'node:buffer';
import { type Random, uuidFromBytes } from '@skarab/base';
import { ApiKey, apis } from '@skarab/protocol';
import { makeLargeBatch, makeRecords } from './batches.ts';
import type { Damage, FuzzRequest, Listener } from './fuzz-request.ts';
import { type FieldLayout, has, layoutOf, type RequestLayout } from './layout.ts';
import { observedName, ValueReference } from './observed-values.ts';
import { boundary, plausible, TOPICS } from './values.ts';

type Fields = Record<string, unknown>;

/** Probabilities that a field gets an invalid value. */
const HOSTILITIES = [0, 0.05, 0.05, 0.2, 0.6];
const MANY = [100, 1000, 20_000];
const MAX_ARRAY_BYTES = 1 << 20;

export class RequestMaker {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Returns the next request for a cluster of `nodes` nodes. */
  next(nodes: number): FuzzRequest {
    const random = this.#random;
    const api = apis[random.int(apis.length)]!;
    const { min, max } = api.validVersions;
    const version = random.int(3) === 0 ? max : min + random.int(max - min + 1);
    const listener: Listener = api.listeners[random.int(api.listeners.length)] ?? 'broker';
    const isEnveloped = api.forwardable && random.int(3) === 0;
    return {
      node: random.int(nodes),
      listener: isEnveloped ? 'controller' : random.int(50) === 0 ? other(listener) : listener,
      apiKey: api.key,
      version,
      message: this.message(api.key, version),
      isEnveloped,
      damage: random.int(20) === 0 ? this.#damage() : null,
    };
  }

  /** Returns a valid Produce request to a topic that exists, so that its batch reaches an inspector thread. */
  nextBatch(nodes: number): FuzzRequest {
    const partitionData = [{ index: 0, records: makeLargeBatch(this.#random) }];
    return {
      node: this.#random.int(nodes),
      listener: 'broker',
      apiKey: ApiKey.PRODUCE,
      version: 9,
      message: { transactionalId: null, acks: 1, timeoutMs: 1000, topicData: [{ name: TOPICS[0], partitionData }] },
      isEnveloped: false,
      damage: null,
    };
  }

  /** Returns a message in the given version. */
  message(apiKey: number, version: number): Fields {
    const hostility = HOSTILITIES[this.#random.int(HOSTILITIES.length)]!;
    return new MessageMaker(layoutOf(apiKey), version, hostility, this.#random).make();
  }

  #damage(): Damage {
    const random = this.#random;
    const at = random.next();
    const kind = (['truncate', 'overwrite', 'insert', 'append'] as const)[random.int(4)]!;
    const hex = ['ffffffff', '7fffffff', '80000000', 'ffffffff07', '00', '7fff'][random.int(6)]!;
    return { kind, at, hex };
  }
}

/** Estimates the encoded size of a value in bytes. */
function weight(value: unknown): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return value.length + 2;
  if (value === null || typeof value !== 'object' || value instanceof ValueReference) return 8;
  return Object.values(value).reduce((sum: number, each) => sum + weight(each), 2);
}

const other = (listener: Listener): Listener => (listener === 'broker' ? 'controller' : 'broker');

/** Generates one message, with only the fields of its version. */
class MessageMaker {
  readonly #layout: RequestLayout;
  readonly #version: number;
  readonly #hostility: number;
  readonly #random: Random;
  /** Limits a message to one enormous array. */
  #hasMany = false;

  constructor(layout: RequestLayout, version: number, hostility: number, random: Random) {
    this.#layout = layout;
    this.#version = version;
    this.#hostility = hostility;
    this.#random = random;
  }

  make(): Fields {
    return this.#struct('');
  }

  #isHostile(): boolean {
    return this.#random.next() < this.#hostility;
  }

  #struct(name: string): Fields {
    const fields = this.#layout.structs.get(name) ?? [];
    const made: Fields = {};
    for (const field of fields) {
      if (!has(field.versions, this.#version) || (has(field.tagged, this.#version) && this.#random.int(2) === 0))
        continue;
      made[field.name] = this.#field(field, `${name}.${field.name}`);
    }
    if (this.#isHostile() && this.#random.int(4) === 0) {
      made['unknownTaggedFields'] = [{ tag: [9, 10_000, 2 ** 31 - 1][this.#random.int(3)]!, data: new Uint8Array(5) }];
    }
    return made;
  }

  #field(field: FieldLayout, path: string): unknown {
    const random = this.#random;
    const isHostile = this.#isHostile();
    if (random.int(isHostile ? 4 : 8) === 0 && (isHostile || has(field.nullable, this.#version))) return null;
    if (!field.isArray) return this.#value(field, path);
    const length = [0, 1, 1, 1, 1, 2, 2, 3][random.int(8)]!;
    if (!isHostile) return Array.from({ length }, () => this.#value(field, path));
    const isMany = !this.#hasMany && random.int(8) === 0;
    this.#hasMany ||= isMany;
    const value = this.#value(field, path);
    const times = isMany ? MANY[random.int(MANY.length)]! : random.int(4);
    const same = new Array<unknown>(Math.min(times, Math.ceil(MAX_ARRAY_BYTES / weight(value)))).fill(value);
    return random.int(2) === 0 ? same : same.map((each, i) => this.#numbered(field, each, i));
  }

  /** Changes names and numbers in a value, so that the elements of an array differ. */
  #numbered({ type, isArray }: FieldLayout, value: unknown, number: number): unknown {
    if (value === null || value === undefined || value instanceof ValueReference) return value;
    const fields = this.#layout.structs.get(type);
    if (fields !== undefined && !Array.isArray(value)) {
      const struct = value as Fields;
      const changed = fields.map((field) => [field.name, this.#numbered(field, struct[field.name], number)]);
      return Object.fromEntries(changed.filter(([, each]) => each !== undefined));
    }
    if (isArray && Array.isArray(value)) return value;
    if (type === 'string') return `${(value as string).slice(0, 200)}${number}`;
    if (type === 'int32') return number;
    return type === 'uuid' ? uuidFromBytes(Buffer.alloc(16, `${number} `)) : value;
  }

  #value({ name, type }: FieldLayout, path: string): unknown {
    if (this.#layout.structs.has(type)) return this.#struct(type);
    const random = this.#random;
    if (type === 'records') return makeRecords(random, this.#isHostile());
    if (this.#isHostile()) return boundary(type, random);
    const observed = observedName(name);
    if (observed !== undefined && random.int(4) !== 0)
      return new ValueReference(observed, random.int(4) === 0 ? random.int(8) : 0, type);
    const value = plausible(path, type, random);
    if (value !== undefined && value !== null) return value;
    return ORDINARY[type] ?? boundary(type, random);
  }
}

const ORDINARY: Readonly<Record<string, unknown>> = {
  string: 'a',
  int8: 0,
  int16: 0,
  int32: 0,
  int64: 0n,
  uint16: 9092,
};
