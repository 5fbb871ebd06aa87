/**
 * Parses JSON request bodies without blocking the event loop. In a large body, the records of a list are parsed one by
 * one, with yields in between.
 */

import { Buffer, isUtf8 } from 'node:buffer';
import { type Clock, finishInTurns, type Steps } from '@skarab/base';
import { HttpError } from '@skarab/http';
import { isObject } from '@skarab/http/api';
import { parseExactJson } from '@skarab/serde';
import { withinJsonLimits } from './json-limits.ts';

/** A body up to this size is parsed in one go. */
const SHORT_BYTES = 32 << 10;
/** How many bytes are processed before yielding to the event loop. */
const STEP_BYTES = 128 << 10;
/**
 * The maximum size of one record's JSON. The same limit applies to the rest of the body without its records. Each of
 * these parts is parsed without yielding.
 */
export const MAX_JSON_BYTES = 2 << 20;
/** The maximum number of records in a request. A parsed record takes much more memory than its JSON. */
const MAX_RECORDS = 10_000;

const UTF8 = new TextDecoder('utf-8', { fatal: true });
const [OPEN_OBJECT, OPEN_LIST, CLOSE_OBJECT, CLOSE_LIST, QUOTE, BACKSLASH] = Buffer.from('{[}]"\\');

/**
 * Parses a body. Integers keep all their digits, as in `parseExactJson`.
 *
 * @throws HttpError 400 if the JSON is invalid.
 * @throws HttpError 413 if a record is too large, or if there are too many records.
 */
export async function jsonIn(body: Uint8Array, clock: Pick<Clock, 'soon'>): Promise<unknown> {
  return body.length <= SHORT_BYTES ? recordJsonIn(body) : finishInTurns(parseInSteps(body), clock).catch(refuse);
}

/** Like `jsonIn`, for a body that is a single record. Arrays in the body are not treated as lists of records. */
export function recordJsonIn(body: Uint8Array): unknown {
  try {
    return parse(body);
  } catch (error) {
    return refuse(error);
  }
}

function refuse(error: unknown): never {
  throw error instanceof HttpError ? error : new HttpError(400, 'The request body is not valid JSON');
}

function parse(bytes: Uint8Array): unknown {
  checkSize(bytes.length);
  return parseExactJson(withinJsonLimits(UTF8.decode(bytes)));
}

function checkSize(size: number): void {
  if (size > MAX_JSON_BYTES)
    throw new HttpError(413, `a record in JSON may have at most ${MAX_JSON_BYTES} bytes; send a larger one as bytes`);
}

/**
 * Parses a large body in steps. Each record is parsed separately and replaced by a placeholder. The remaining JSON is
 * parsed last, with the records in place of the placeholders.
 */
function* parseInSteps(body: Uint8Array): Steps<unknown> {
  // Validate the UTF-8 of the whole body once, which is much cheaper than validating each record while decoding it.
  if (!isUtf8(body)) throw new SyntaxError('not UTF-8');
  const buffer = Buffer.from(body.buffer, body.byteOffset, body.length);
  const textOf = (start: number, end: number): string => {
    checkSize(end - start);
    return buffer.toString('utf8', start, end);
  };

  const records: unknown[] = [];
  const rest: string[] = [];
  let restAt = 0;
  let stepAt = 0;

  for (const [start, end] of recordsIn(body)) {
    if (end - stepAt >= STEP_BYTES) {
      stepAt = end;
      yield;
    }
    if (start === end) continue;
    if (records.length === MAX_RECORDS)
      throw new HttpError(413, `a request may have at most ${MAX_RECORDS} records; send several, or a stream`);
    rest.push(textOf(restAt, start), `{"at":${records.length}}`);
    records.push(parseExactJson(withinJsonLimits(textOf(start, end))));
    restAt = end;
  }

  yield;
  const outline = Buffer.from(rest.join('') + textOf(restAt, body.length));
  return withRecords(parse(outline), records);
}

/**
 * Yields the byte range of each object in a top-level list. The list is either the body itself or one of its fields.
 * Empty ranges are yielded regularly too, so that the caller can let the event loop run.
 */
function* recordsIn(body: Uint8Array): Generator<readonly [start: number, end: number]> {
  /** The opening brackets of the two outermost open values. */
  const openers: (number | undefined)[] = [];
  let depth = 0;
  let record: { readonly start: number; readonly depth: number } | undefined;

  const isInList = (): boolean =>
    (depth === 1 && openers[0] === OPEN_LIST) ||
    (depth === 2 && openers[0] === OPEN_OBJECT && openers[1] === OPEN_LIST);
  let isInString = false;
  let nextStepAt = STEP_BYTES;

  for (let at = 0; at < body.length; at++) {
    const byte = body[at];
    if (at >= nextStepAt) {
      nextStepAt += STEP_BYTES;
      yield [at, at];
    }

    if (isInString) {
      if (byte === BACKSLASH) at++;
      else if (byte === QUOTE) isInString = false;
    } else if (byte === QUOTE) isInString = true;
    else if (byte === OPEN_OBJECT || byte === OPEN_LIST) {
      if (record === undefined && byte === OPEN_OBJECT && isInList()) record = { start: at, depth };
      if (depth < 2) openers[depth] = byte;
      depth++;
    } else if (byte === CLOSE_OBJECT || byte === CLOSE_LIST) {
      depth--;
      if (record?.depth !== depth) continue;
      yield [record.start, at + 1];
      record = undefined;
    }
  }
}

function withRecords(outline: unknown, records: readonly unknown[]): unknown {
  const restored = (list: readonly unknown[]): unknown[] =>
    list.map((one) => (isObject(one) ? (records[one['at'] as number] ?? one) : one));
  if (Array.isArray(outline)) return restored(outline);
  if (!isObject(outline)) return outline;
  return Object.fromEntries(
    Object.entries(outline).map(([name, value]) => [name, Array.isArray(value) ? restored(value) : value]),
  );
}
