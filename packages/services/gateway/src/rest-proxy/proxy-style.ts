/** How both versions of the REST Proxy API read request bodies and report invalid ones. */
import type { Clock } from '@skarab/base';
import type { HttpRequest } from '@skarab/http';
import type { ApiStyle, Refuse } from '@skarab/http/api';
import { jsonIn } from '../requests/json-body.ts';
import { RestError } from '../requests/rest-error.ts';

const JSON_TYPE = /^application\/(json|octet-stream|vnd\.kafka[\w.]*\+json)\s*(;|$)/i;

/** @throws RestError 415 if the request has a content type other than JSON. */
export function checkType({ headers }: HttpRequest): void {
  const type = headers['content-type'];
  if (type !== undefined && !JSON_TYPE.test(type)) throw new RestError(415, 'HTTP 415 Unsupported Media Type');
}

/** Converts a validation problem into an error: 422 for an unknown field, and 400 for anything else. */
export const refuseField: Refuse = ({ kind, path, message }) =>
  kind === 'unknown' ? new RestError(422, `Unrecognized field: ${path.at(-1)}`) : new RestError(400, message);

/**
 * Returns the functions with which REST Proxy routes read request bodies. An empty body is read as undefined. If the
 * route's schema does not allow that, the error from `noBody` is thrown.
 */
export function proxyStyle(clock: Clock, noBody: () => RestError): Omit<ApiStyle<unknown>, 'serve'> {
  return {
    clock,
    refuse: (problem) => (problem.kind === 'missing' && problem.path.length === 0 ? noBody() : refuseField(problem)),
    readJson: async (request) => {
      checkType(request);
      const bytes = await request.bytes();
      return bytes.length === 0 ? undefined : jsonIn(bytes, clock);
    },
  };
}
