/** Checks that an API makes before it looks at a request. */
import { nearest } from '@skarab/base';
import { HttpError } from '../http-error.ts';

/** Errors: HttpError 400 for a query parameter that the call does not have, which would otherwise be silently ignored. */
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
