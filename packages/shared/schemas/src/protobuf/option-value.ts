/** Values of options in Protobuf's text format, as trees. */
import { SchemaError } from '../schema.ts';
import { ProtoTokens, quote } from './proto-tokens.ts';

/**
 * The value of an option. A scalar is stored as its source text: a number, an identifier, or a string literal with its
 * quotes.
 */
export type OptionValue = string | OptionValue[] | OptionMessage;
/** The fields of a message, by name. The names of extensions are in brackets. */
export type OptionMessage = Map<string, OptionValue>;

const MAX_DEPTH = 20;

/** @throws SchemaError */
export function parseOptionValue(text: string): OptionValue {
  const tokens = new ProtoTokens(text);
  const value = takeValue(tokens, 0);
  if (tokens.next !== '') tokens.fail('the end of the value');
  return value;
}

function takeValue(tokens: ProtoTokens, depth: number): OptionValue {
  checkDepth(depth);
  if (tokens.skip('{')) return takeMessage(tokens, '}', depth + 1);
  if (tokens.skip('<')) return takeMessage(tokens, '>', depth + 1);
  if (tokens.skip('[')) return takeList(tokens, depth + 1);
  if (tokens.isString) return quote(tokens.string());
  const sign = tokens.skip('-') ? '-' : '';
  return tokens.isWord || tokens.isNumber ? sign + tokens.take() : tokens.fail('a value');
}

function takeList(tokens: ProtoTokens, depth: number): OptionValue[] {
  const values: OptionValue[] = [];
  while (!tokens.skip(']')) {
    values.push(takeValue(tokens, depth));
    if (tokens.next !== ']') tokens.expect(',');
  }
  return values;
}

function takeMessage(tokens: ProtoTokens, end: string, depth: number): OptionMessage {
  const message: OptionMessage = new Map();
  while (!tokens.skip(end)) {
    const name = tokens.skip('[') ? extensionName(tokens) : tokens.word();
    tokens.skip(':');
    assign(message, [name], takeValue(tokens, depth));
    if (!tokens.skip(',')) tokens.skip(';');
  }
  return message;
}

/** Reads the name of an extension, or the type URL of an `Any`, up to the closing bracket. */
function extensionName(tokens: ProtoTokens): string {
  const parts = [tokens.path()];
  while (tokens.skip('/')) parts.push(tokens.path());
  tokens.expect(']');
  return `[${parts.join('/')}]`;
}

/**
 * Sets `path[0].path[1]… = value`. A field that is set again becomes a list.
 *
 * @throws SchemaError
 */
export function assign(message: OptionMessage, path: readonly string[], value: OptionValue): void {
  checkDepth(path.length);
  const [name = '', ...rest] = path;
  const old = message.get(name);
  if (rest.length > 0) {
    const inner = old ?? new Map();
    if (!(inner instanceof Map)) throw new SchemaError(`The option ${name} is not a message`);
    message.set(name, inner);
    assign(inner, rest, value);
  } else if (old === undefined) message.set(name, value);
  else {
    const values = valuesOf(old);
    for (const one of valuesOf(value)) values.push(one);
    message.set(name, values);
  }
}

export const valuesOf = (value: OptionValue = []): OptionValue[] => (Array.isArray(value) ? value : [value]);

/** Formats a value with one line for each field and element. */
export function formatOptionValue(value: OptionValue, indent = ''): string {
  if (typeof value === 'string') return value;
  const inner = `${indent}  `;
  const isList = Array.isArray(value);
  const members = isList
    ? value.map((one) => formatOptionValue(one, inner))
    : [...value].map(([name, one]) => `${name}: ${formatOptionValue(one, inner)}`);
  const lines = members.map((member) => `\n${inner}${member}`).join(',');
  return isList ? `[${lines}\n${indent}]` : `{${lines}\n${indent}}`;
}

function checkDepth(depth: number): void {
  if (depth > MAX_DEPTH) throw new SchemaError(`An option is nested deeper than ${MAX_DEPTH} levels`);
}
