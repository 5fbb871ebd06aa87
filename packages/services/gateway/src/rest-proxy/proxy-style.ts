/** How both versions of the REST Proxy read and refuse bodies. */
import type { Clock } from '@skarab/base';
import type { HttpRequest } from '@skarab/http';
import type { ApiStyle, Refuse } from '@skarab/http/api';
import { jsonIn } from '../requests/json-body.ts';
import { RestError } from '../requests/rest-error.ts';

const JSON_TYPE = /^application\/(json|octet-stream|vnd\.kafka[\w.]*\+json)\s*(;|$)/i;

/** Errors: RestError 415 if the request has a content type other than JSON. */
export function checkType({ headers }: HttpRequest): void {
  const type = headers['content-type'];
  if (type !== undefined && !JSON_TYPE.test(type)) throw new RestError(415, 'HTTP 415 Unsupported Media Type');
}

/** An unknown field gets 422, and any other problem 400. */
export const refuseField: Refuse = ({ kind, path, message }) =>
  kind === 'unknown' ? new RestError(422, `Unrecognized field: ${path.at(-1)}`) : new RestError(400, message);

/** An empty body is read as undefined. `noBody` returns the error for it, unless the route's schema allows it. */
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
