/**
 * Generates the largest requests that a node decodes: for each array of each API, a request in which this array has
 * nearly all allowed elements.
 */
import { Buffer } from 'node:buffer';
import { type Random, seededRandom, uuidFromBytes } from '@skarab/base';
import { type ApiInfo, apis } from '@skarab/protocol';
import { makeRecords } from './batches.ts';
import { isExcluded } from './exclusions.ts';
import type { FuzzRequest } from './fuzz-request.ts';
import { type FieldLayout, has, layoutOf, type RequestLayout } from './layout.ts';
import { boundary, isName, plausible } from './values.ts';

type Fields = Record<string, unknown>;

/** Slightly less than the limit of elements in a request, see `decodeRequestFrame`. */
const ELEMENTS = 240_000;

/**
 * Yields the largest requests of each API, in its latest version; of those in `apiKeys`, if given. Each takes some
 * hundred megabytes of memory.
 */
export function* generateLargest(
  seed: number,
  apiKeys?: readonly number[],
  nameLengths = NAME_LENGTHS,
): Generator<FuzzRequest> {
  const random = seededRandom(seed);
  for (const api of apis) {
    if (apiKeys !== undefined && !apiKeys.includes(api.key)) continue;
    for (const request of largestOf(api, nameLengths, random)) if (!isExcluded(request)) yield request;
  }
}

/**
 * The lengths of names, other than ordinary ones: the longest whose number is not limited, and the longest possible.
 * See `Reader.limitLongStrings`.
 */
const NAME_LENGTHS: readonly (number | undefined)[] = [undefined, 512, 0x7fff];
/** Limits for requests with names of the maximum length: elements, and names. */
const [ELEMENTS_WITH_LONG_NAME, LONG_NAMES] = [2000, 25];
/** Slightly less than the maximum size of a request in bytes. */
const SIZE = 95_000_000;

/** Yields rounds of one request each. */
export function* singly(requests: Iterable<FuzzRequest>): Generator<readonly FuzzRequest[]> {
  for (const request of requests) yield [request];
}

/**
 * Yields requests for each array and listener: with equal and with distinct elements, and with names of several
 * lengths.
 */
function* largestOf(
  { key: apiKey, validVersions, listeners }: ApiInfo,
  nameLengths: typeof NAME_LENGTHS,
  random: Random,
): Generator<FuzzRequest> {
  const version = validVersions.max;
  const layout = layoutOf(apiKey);

  for (const [struct, fields] of layout.structs) {
    for (const { name } of fields.filter(({ isArray, versions }) => isArray && has(versions, version))) {
      for (const isDistinct of [false, true]) {
        for (const nameLength of nameLengths) {
          const shape = { path: `${struct}.${name}`, isDistinct, nameLength };
          const message = new LargestMessage(layout, version, shape, random).make();
          for (const listener of listeners)
            yield { node: 0, listener, apiKey, version, message, isEnveloped: false, damage: null };
        }
      }
    }
  }
}

interface Shape {
  /** The long array: `Struct.field`. */
  readonly path: string;
  readonly isDistinct: boolean;
  /** Undefined for ordinary names. */
  readonly nameLength: number | undefined;
}

class LargestMessage {
  readonly #layout: RequestLayout;
  readonly #version: number;
  readonly #shape: Shape;
  readonly #random: Random;

  constructor(layout: RequestLayout, version: number, shape: Shape, random: Random) {
    this.#layout = layout;
    this.#version = version;
    this.#shape = shape;
    this.#random = random;
  }

  make(): Fields {
    return this.#struct('', 0);
  }

  #struct(name: string, number: number): Fields {
    const fields = (this.#layout.structs.get(name) ?? []).filter(({ versions }) => has(versions, this.#version));
    return Object.fromEntries(fields.map((field) => [field.name, this.#field(field, `${name}.${field.name}`, number)]));
  }

  #field(field: FieldLayout, path: string, number: number): unknown {
    if (!field.isArray) return this.#value(field, path, number);
    const first = this.#value(field, path, number);
    if (path !== this.#shape.path) return [first];
    const length = this.#lengthFor(first);
    if (!this.#shape.isDistinct) return new Array<unknown>(length).fill(first);
    return Array.from({ length }, (_, i) => this.#value(field, path, i));
  }

  #lengthFor(element: unknown): number {
    const { nameLength } = this.#shape;
    const elements = 1 + elementsOf(element);
    if (nameLength === undefined) return Math.floor(ELEMENTS / elements);
    const names = longNamesOf(element);
    if (nameLength === 0x7fff) return Math.floor(names > 0 ? LONG_NAMES / names : ELEMENTS_WITH_LONG_NAME / elements);
    return Math.floor(Math.min(ELEMENTS / elements, SIZE / (names * nameLength + 100)));
  }

  /** `number` distinguishes the elements of the long array; the first one has plausible values. */
  #value({ type }: FieldLayout, path: string, number: number): unknown {
    if (this.#layout.structs.has(type)) return this.#struct(type, number);
    if (type === 'records') return makeRecords(this.#random, false);
    const value = plausible(path, type, this.#random) ?? ORDINARY[type] ?? boundary(type, this.#random);
    const { nameLength } = this.#shape;
    if (nameLength !== undefined && isName(value)) return String(number).padStart(nameLength, 'n');
    if (number === 0) return value;
    if (type === 'string') return `${(value as string).slice(0, 20)}${number}`;
    if (type === 'int32') return number;
    return type === 'uuid' ? uuidFromBytes(Buffer.alloc(16, `${number} `)) : value;
  }
}

const ORDINARY: Readonly<Record<string, unknown>> = { string: 'a', int8: 0, int16: 0, int32: 0, int64: 0n, uint16: 1 };

/** Counts the names of unusual length within a value. */
function longNamesOf(value: unknown): number {
  if (typeof value === 'string') return value.length >= 512 ? 1 : 0;
  if (value === null || typeof value !== 'object' || value instanceof Uint8Array) return 0;
  return Object.values(value).reduce((sum: number, each) => sum + longNamesOf(each), 0);
}

/** Counts the elements of all arrays within a value. */
function elementsOf(value: unknown): number {
  if (value === null || typeof value !== 'object' || value instanceof Uint8Array) return 0;
  const inner = Object.values(value).reduce((sum: number, each) => sum + elementsOf(each), 0);
  return Array.isArray(value) ? value.length + inner : inner;
}
