/** Converts the fields of a record to CEL values. */
import { type CelInput, celMap } from '@bufbuild/cel';
import { getOrInsert } from '@skarab/base';
import { parseExactJson } from '@skarab/serde';
import { guessField, isStructured } from '../core/fields.ts';
import type { FilterField, FilterRecord, Variable } from './record-batch.ts';

export const VARIABLES: Readonly<Record<Variable, (record: FilterRecord) => CelInput>> = {
  key: ({ key }) => inputOf(key),
  value: ({ value }) => inputOf(value),
  headers: ({ headers }) => new Map(headers.map(({ name, value }) => [name, textOf(value)])),
  partition: ({ partition }) => BigInt(partition),
  offset: ({ offset }) => BigInt(offset),
  timestamp: ({ timestamp }) => BigInt(timestamp),
};

function textOf(given: FilterField): string | null {
  const { format, text } = given === null || given instanceof Uint8Array ? guessField(given) : given;
  return format === 'null' ? null : text;
}

function inputOf(given: FilterField): CelInput {
  let parsed: unknown;
  // Keep the value that `guessField` parses to detect JSON, so that it is not parsed twice.
  const keep = (text: string): void => {
    parsed = JSON.parse(text);
  };
  const field = given === null || given instanceof Uint8Array ? guessField(given, keep) : given;
  if (field.format === 'null') return null;
  if (field.format === 'int32' || field.format === 'int64') return BigInt(field.text);
  if (field.format === 'float' || field.format === 'double') return Number(field.text);
  if (!isStructured(field)) return field.text;
  let exact: unknown;
  const exactly = (): unknown => (exact ??= parseExactJson(field.text));
  return toCelValue(parsed ?? JSON.parse(field.text), exactly);
}

type Json = Readonly<Record<string | number, unknown>>;

/**
 * Converts parsed JSON to a CEL value. Whole numbers become CEL integers. The callback `exactly` parses the same value
 * without loss of precision, which is slow and only needed for very large numbers.
 */
function toCelValue(value: unknown, exactly: () => unknown): CelInput {
  if (typeof value === 'number') {
    if (Math.abs(value) <= Number.MAX_SAFE_INTEGER) return Number.isInteger(value) ? BigInt(value) : value;
    const digits = (exactly() as { readonly rawJSON?: string }).rawJSON ?? '';
    return /^-?\d+$/.test(digits) ? BigInt(digits) : value;
  }
  if (typeof value !== 'object' || value === null) return value as CelInput;
  if (!Array.isArray(value)) return celMap(new LazyMap(value as Json, exactly));
  return value.map((item, index) => toCelValue(item, () => (exactly() as Json)[index]));
}

/**
 * A JSON object as a CEL map, whose fields are converted only when the filter reads them. Inherited JavaScript
 * properties such as `constructor` are not visible.
 */
class LazyMap implements ReadonlyMap<string, CelInput> {
  readonly #json: Json;
  readonly #exactly: () => unknown;
  /** Caches converted objects and lists, because a CEL loop may read the same field many times. */
  #converted: Map<string, CelInput> | undefined;

  constructor(json: Json, exactly: () => unknown) {
    this.#json = json;
    this.#exactly = exactly;
  }

  get size(): number {
    return Object.keys(this.#json).length;
  }

  has(name: string): boolean {
    return typeof name === 'string' && Object.hasOwn(this.#json, name);
  }

  get(name: string): CelInput | undefined {
    if (!this.has(name)) return undefined;
    const convert = (): CelInput => toCelValue(this.#json[name], () => (this.#exactly() as Json)[name]);
    if (typeof this.#json[name] !== 'object') return convert();
    this.#converted ??= new Map();
    return getOrInsert(this.#converted, name, convert);
  }

  keys(): MapIterator<string> {
    return Object.keys(this.#json).values();
  }

  values(): MapIterator<CelInput> {
    return this.#whole().values();
  }

  entries(): MapIterator<[string, CelInput]> {
    return this.#whole().entries();
  }

  [Symbol.iterator](): MapIterator<[string, CelInput]> {
    return this.entries();
  }

  forEach(callback: (value: CelInput, name: string, map: ReadonlyMap<string, CelInput>) => void): void {
    this.#whole().forEach(callback);
  }

  #whole(): Map<string, CelInput> {
    return new Map(this.keys().map((name) => [name, this.get(name) as CelInput]));
  }
}
