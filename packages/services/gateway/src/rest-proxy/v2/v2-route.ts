import { type HttpRequest, type HttpResponse, type Route, text } from '@skarab/http';
import { restErrorOf } from '../../requests/kafka-failure.ts';
import { renderError } from '../../requests/rest-error.ts';
import { responseType } from './content-type.ts';

/** A handler returns this to respond with a body and a status other than 200. */
export class Refusal {
  readonly status: number;
  readonly body: object;

  constructor(status: number, body: object) {
    this.status = status;
    this.body = body;
  }
}

/** Creates a route that sends results and errors as JSON, in the content type that the client accepts. If `handle` returns undefined, the status is 204. */
export function v2Route(
  method: string,
  path: string,
  summary: string,
  handle: (request: HttpRequest) => Promise<unknown>,
): Route {
  return {
    method,
    path,
    summary,
    acceptsEndSlash: method === 'POST',
    handle: async (request): Promise<HttpResponse> => {
      const { contentType } = responseType(request);
      try {
        const result = await handle(request);
        if (result === undefined) return { status: 204, headers: {}, body: '' };
        if (result instanceof Refusal) return text(result.status, JSON.stringify(result.body), contentType);
        return text(200, JSON.stringify(result), contentType);
      } catch (error) {
        const known = restErrorOf(error);
        if (known === undefined || known.status === 415) throw known ?? error;
        return { ...renderError(known), headers: { ...known.headers, 'content-type': contentType } };
      }
    },
  };
}
