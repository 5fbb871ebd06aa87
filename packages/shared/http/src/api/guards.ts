/** Checks that run before an API processes a request. */
import { nearest } from '@skarab/base';
import { HttpError } from '../http-error.ts';

/**
 * Rejects query parameters that the route does not declare, because they would otherwise be silently ignored.
 *
 * @throws HttpError 400.
 */
export function checkParameters(declared: object, query: URLSearchParams): void {
  if (query.size === 0) return;
  const known = Object.keys(declared);
  const unknown = query
    .keys()
    .find((name) => !known.includes(name.replace(/^header\..+/s, 'header.NAME')))
    ?.slice(0, 100);
  if (unknown === undefined) return;
  const similar = nearest(unknown.toLowerCase().replace(/\..+/s, '.NAME'), known);
  const suggestion = similar === undefined ? '' : `did you mean ${similar}? `;
  throw new HttpError(
    400,
    `unknown parameter ${unknown}; ${suggestion}This call has ${known.join(', ') || 'no parameters'}`,
  );
}
