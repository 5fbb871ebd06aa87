/**
 * Limits the depth and the number of values in one JSON record. A record is parsed and serialized without yielding to
 * the event loop, and many tiny values take far more time than their size suggests.
 */
import { HttpError } from '@skarab/http';

/** The same nesting limit as in Jackson, which Confluent's REST Proxy uses. */
const MAX_DEPTH = 1000;
const MAX_VALUES = 250_000;
const COMMA = 0x2c;
const OPEN_OBJECT = 0x7b;
const OPEN_LIST = 0x5b;
const CLOSE_OBJECT = 0x7d;
const CLOSE_LIST = 0x5d;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;

/**
 * Checks a JSON string against the limits, and returns it unchanged.
 *
 * @throws HttpError 400 if it is nested too deeply.
 * @throws HttpError 413 if it has too many values.
 */
export function withinJsonLimits(text: string): string {
  // Most documents have too few brackets to reach a limit, and counting them is ten times faster than the full scan.
  if (text.length <= MAX_VALUES && countOf('{', text) + countOf('[', text) <= MAX_DEPTH) return text;
  let depth = 0;
  let values = 0;
  let isInString = false;

  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) isInString = !isInString;
    else if (isInString) at += code === BACKSLASH ? 1 : 0;
    else if (code === CLOSE_OBJECT || code === CLOSE_LIST) depth--;
    else if (code === OPEN_OBJECT || code === OPEN_LIST) {
      if (++depth > MAX_DEPTH) throw new HttpError(400, `JSON may be nested at most ${MAX_DEPTH} levels deep`);
      values++;
    } else if (code === COMMA) values++;
    if (values > MAX_VALUES)
      throw new HttpError(413, `a record in JSON may have at most ${MAX_VALUES} values; send a larger one as bytes`);
  }

  return text;
}

function countOf(character: string, text: string): number {
  let count = 0;
  for (let at = text.indexOf(character); at >= 0; at = text.indexOf(character, at + 1)) count++;
  return count;
}
