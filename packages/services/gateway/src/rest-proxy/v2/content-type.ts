/**
 * Content negotiation for the v2 API. In `application/vnd.kafka.FORMAT.v2+json`, FORMAT is the format of keys and
 * values.
 */
import type { HttpRequest } from '@skarab/http';
import { RestError } from '../../requests/rest-error.ts';
import { FORMATS, type Format } from '../record-format.ts';

const TYPE = new RegExp(
  `^application/(?:json|octet-stream|vnd\\.kafka(?:\\.(${FORMATS.join('|')}))?(?:\\.v2)?\\+json)$`,
);
const ANY = ['*/*', 'application/*'];
export const PLAIN_TYPE = 'application/vnd.kafka.v2+json';
/** The content types of bodies with records. */
export const RECORD_TYPES = FORMATS.map((format) => `application/vnd.kafka.${format}.v2+json`);

/**
 * Returns the format of the records in the request body. Without a content type, the format is `binary`.
 *
 * @throws RestError 415.
 */
export function requestFormat({ headers }: HttpRequest): Format {
  const type = headers['content-type'];
  if (type === undefined) return 'binary';
  const format = TYPE.exec(nameOf(type))?.[1];
  if (format === undefined) throw new RestError(415, 'HTTP 415 Unsupported Media Type');
  return format as Format;
}

export interface ResponseType {
  /** The format that the client wants; undefined if it accepts any. */
  readonly format: Format | undefined;
  readonly contentType: string;
}

/**
 * Chooses the response's content type from the Accept header.
 *
 * @throws RestError 406.
 */
export function responseType({ headers }: HttpRequest): ResponseType {
  const accepted = (headers.accept ?? '*/*')
    .split(',')
    .map((text) => ({ type: nameOf(text), weight: weightOf(text) }))
    .filter(({ weight }) => weight > 0)
    .sort((a, b) => b.weight - a.weight);
  const known = accepted.map(({ type }) => (ANY.includes(type) ? PLAIN_TYPE : type)).filter((type) => TYPE.test(type));
  // Prefer a type with a version, because Confluent's proxy responds only with such types.
  const contentType = known.find((type) => type.includes('.v2')) ?? known[0];
  if (contentType === undefined) throw new RestError(406, 'HTTP 406 Not Acceptable');
  return { format: TYPE.exec(contentType)![1] as Format | undefined, contentType };
}

function nameOf(type: string): string {
  return type.split(';', 1)[0]!.trim().toLowerCase();
}

function weightOf(type: string): number {
  const [, weight = '1'] = /;\s*q=([\d.]+)/i.exec(type) ?? [];
  return Number(weight);
}
