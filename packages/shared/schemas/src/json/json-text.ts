/**
 * Reads and writes JSON without changing it: members keep their order, and numbers their kind (`1.0` is not `1`).
 *
 * `JSON.parse` moves members with numeric names to the front and drops the fraction of `1.0`, either of which changes
 * the identity of a schema.
 */

import { bigDecimalToText, doubleToText } from '@skarab/base/java';
import { isIntegerLiteral, parseJsonTree } from '@skarab/base/json';
import { SchemaError } from '../schema.ts';

/** A JSON value that keeps the order of members and the spelling of numbers. */
export type JsonNode = null | boolean | string | JsonNumber | readonly JsonNode[] | JsonObject;
/** A JSON object, with its members in the order of the text. */
export type JsonObject = ReadonlyMap<string, JsonNode>;

/** A JSON number that keeps its original spelling in `text`. */
export class JsonNumber {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  /** True if the text has neither a fraction nor an exponent: `1`, but not `1.0`. */
  get isInteger(): boolean {
    return isIntegerLiteral(this.text);
  }

  /** The numeric value. It is a bigint for integers outside the safe range of a number. */
  get value(): number | bigint {
    const value = Number(this.text);
    return this.isInteger && !Number.isSafeInteger(value) ? BigInt(this.text) : value;
  }
}

export function isJsonObject(node: JsonNode | undefined): node is JsonObject {
  return node instanceof Map;
}

export function isJsonArray(node: JsonNode | undefined): node is readonly JsonNode[] {
  return Array.isArray(node);
}

const NO_MEMBERS: JsonObject = new Map();

/** Returns the value of `keyword` in `schema` if it is an object, and an empty object otherwise. */
export function membersOf(schema: JsonObject, keyword: string): JsonObject {
  const members = schema.get(keyword);
  return isJsonObject(members) ? members : NO_MEMBERS;
}

/**
 * Parses JSON and keeps the order of members and the spelling of numbers.
 *
 * @throws SchemaError if the text is invalid or exceeds a limit.
 */
export function parseJson(text: string, { allowComments = false } = {}): JsonNode {
  return parseJsonTree(text, { allowsComments: allowComments, error: syntaxError }, (digits) => new JsonNumber(digits));
}

function syntaxError(expected: string, position: number, text: string): SchemaError {
  const lines = text.slice(0, position).split('\n');
  const found = position < text.length ? JSON.stringify(text[position]) : 'end of text';
  const place = `line ${lines.length}:${lines.at(-1)!.length + 1}`;
  return new SchemaError(`Invalid JSON: unexpected ${found} at ${place}; expected ${expected}`);
}

/**
 * Writes JSON without white space. `isSorted` sorts the members of objects by name.
 * Non-integer numbers are formatted as Jackson formats a double. With `isExact`, they are formatted as Jackson formats
 * a BigDecimal, which keeps all digits.
 */
export function formatJson(
  node: JsonNode,
  options: { readonly isSorted?: boolean; readonly isExact?: boolean } = {},
): string {
  if (node instanceof JsonNumber) {
    if (node.isInteger) return String(BigInt(node.text));
    return options.isExact ? decimalText(node.text) : doubleToText(Number(node.text));
  }
  if (isJsonArray(node)) return `[${node.map((element) => formatJson(element, options)).join(',')}]`;
  if (!isJsonObject(node)) return JSON.stringify(node);
  const names = options.isSorted ? [...node.keys()].sort() : [...node.keys()];
  const members = names.map((name) => `${JSON.stringify(name)}:${formatJson(node.get(name)!, options)}`);
  return `{${members.join(',')}}`;
}

/** Formats a number as Java's BigDecimal.toString does. */
function decimalText(text: string): string {
  const [, minus = '', whole = '', fraction = '', power = '0'] = /^(-?)(\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(text)!;
  return bigDecimalToText(BigInt(minus + whole + fraction), BigInt(fraction.length) - BigInt(power));
}

/**
 * Returns whether `formatJson` with `isSorted` would write the same text for both values. Stops at the first
 * difference.
 */
export function isSameJson(one: JsonNode, other: JsonNode | undefined): boolean {
  if (one instanceof JsonNumber)
    return other instanceof JsonNumber && (one.text === other.text || formatJson(one) === formatJson(other));
  if (isJsonArray(one))
    return (
      isJsonArray(other) && one.length === other.length && one.every((element, i) => isSameJson(element, other[i]))
    );
  if (!isJsonObject(one) || !isJsonObject(other)) return one === other;
  return one.size === other.size && one.entries().every(([name, member]) => isSameJson(member, other.get(name)));
}

/** Converts a node to the plain value that `JSON.parse` would return. */
export function jsonValueOf(node: JsonNode): unknown {
  if (node instanceof JsonNumber) return Number(node.text);
  if (isJsonArray(node)) return node.map(jsonValueOf);
  if (!isJsonObject(node)) return node;
  return Object.fromEntries([...node].map(([name, value]) => [name, jsonValueOf(value)]));
}
