/**
 * Converts requests to readable JSON for `--replay`, and back. A value that JSON cannot represent is an object with one
 * key that starts with `$`.
 */
import { Buffer } from 'node:buffer';
import type { FuzzRequest } from './fuzz-request.ts';
import { ValueReference } from './observed-values.ts';

const LONG = 64;

export function formatRequests(requests: readonly FuzzRequest[]): string {
  return `[\n${requests.map((request) => `  ${JSON.stringify(toText(request))}`).join(',\n')}\n]\n`;
}

export function parseRequests(text: string): readonly FuzzRequest[] {
  return fromText(JSON.parse(text)) as readonly FuzzRequest[];
}

function toText(value: unknown): unknown {
  if (typeof value === 'bigint') return { $int64: String(value) };
  if (Object.is(value, -0)) return { $number: '-0' };
  if (typeof value === 'number' && !Number.isFinite(value)) return { $number: String(value) };
  if (typeof value === 'string') {
    const isRepeated = value.length > LONG && value === value[0]!.repeat(value.length);
    return isRepeated ? { $repeat: [value[0], value.length] } : value;
  }
  if (value instanceof ValueReference) return { $seen: [value.name, value.back, value.type] };
  if (value instanceof Uint8Array) return { $bytes: Buffer.from(value).toString('base64') };
  if (value === null || typeof value !== 'object') return value;
  if (!Array.isArray(value))
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, toText(each)]));
  const isSame = value.length > 3 && value.every((each) => each === value[0]);
  return isSame ? { $fill: [toText(value[0]), value.length] } : value.map(toText);
}

const READERS: Readonly<Record<string, (value: never) => unknown>> = {
  $int64: (text: string) => BigInt(text),
  $number: (text: string) => Number(text),
  $repeat: ([text, times]: [string, number]) => text.repeat(times),
  $seen: ([name, back, type]: [string, number, string]) => new ValueReference(name, back, type),
  $bytes: (text: string) => Buffer.from(text, 'base64'),
  $fill: ([value, times]: [unknown, number]) => new Array(times).fill(fromText(value)),
};

function fromText(value: unknown): unknown {
  if (value === null || typeof value !== 'object') return value;
  if (Array.isArray(value)) return value.map(fromText);
  const [[name, content] = ['', undefined]] = Object.entries(value);
  const read = READERS[name];
  if (read !== undefined) return read(content as never);
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, fromText(each)]));
}
