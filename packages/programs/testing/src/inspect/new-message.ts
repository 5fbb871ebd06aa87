/** The shorthand forms that `produce()` accepts for a message. */
import type { SimpleRecord } from '@skarab/records';

/** Strings and bytes are stored as they are; `null` is a tombstone; everything else becomes JSON. */
export type NewValue = string | Uint8Array | number | boolean | object | null;

/** A message for `produce()`. */
export interface NewMessage {
  /** Strings and bytes are stored as they are, null is a tombstone, and any other value becomes JSON. */
  readonly value: NewValue;
  /** Messages with the same key go to the same partition. Default: no key. */
  readonly key?: string | Uint8Array | null;
  /** The values of the headers by their names. Default: no headers. */
  readonly headers?: Readonly<Record<string, string | Uint8Array | null>>;
  /** The number of the partition. Default: the partition that Kafka's Java producer selects for the key. */
  readonly partition?: number;
  /** A date, milliseconds since the epoch, or a string that `new Date()` can parse. Default: now. */
  readonly timestamp?: Date | number | string;
}

const FIELDS = new Set(['value', 'key', 'headers', 'partition', 'timestamp']);

/**
 * Converts a bare value to a `NewMessage`.
 *
 * @throws TypeError for an object that is not a message.
 */
export function toNewMessage(given: string | Uint8Array | NewMessage): NewMessage {
  if (typeof given === 'string' || isBytes(given)) return { value: given };
  const isMessage = typeof given === 'object' && given !== null && given.value !== undefined;
  const unknown = isMessage ? Object.keys(given).find((name) => !FIELDS.has(name)) : undefined;
  if (isMessage && unknown === undefined) return given;
  const reason = unknown === undefined ? 'a message needs a value' : `unknown field '${unknown}' in a message`;
  throw new TypeError(`${reason}; expected { value, key, headers, partition, timestamp } or a string`);
}

/** @throws TypeError for a key, value or header that cannot be encoded. */
export function toRecord({ value, key, headers = {}, timestamp }: NewMessage, nowMs: number): SimpleRecord {
  return {
    timestamp: timestamp === undefined ? nowMs : toMs(timestamp),
    key: key === undefined ? null : encode(key, 'key'),
    value: encode(typeof value === 'string' || value === null || isBytes(value) ? value : toJson(value), 'value'),
    headers: Object.entries(headers).map(([name, header]) => ({
      key: name,
      value: encode(header, `header '${name}'`),
    })),
  };
}

function toMs(timestamp: Date | number | string): number {
  const timeMs = new Date(timestamp).getTime();
  if (Number.isNaN(timeMs)) throw new TypeError(`invalid timestamp '${timestamp}' of a message`);
  return timeMs;
}

/** Unlike `instanceof`, this also recognizes byte arrays from the VM context of a test runner. */
function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value);
}

function toJson(value: unknown): string {
  const text: string | undefined = JSON.stringify(value);
  if (text === undefined) throw new TypeError(`a ${typeof value} cannot be the value of a message`);
  return text;
}

function encode(given: string | Uint8Array | null, field: string): Uint8Array | null {
  if (given === null) return null;
  if (typeof given === 'string') return Buffer.from(given);
  if (isBytes(given)) return Buffer.from(given.buffer, given.byteOffset, given.byteLength);
  throw new TypeError(`the ${field} of a message must be a string, bytes or null, not a ${typeof given}`);
}
