/** The response formats that all endpoints share. */
import { type HttpError, type HttpResponse, json, text } from '@skarab/http';

/**
 * The version header. It tells Cruise Control clients that the status 202 means "still in progress", and that any other
 * status is final.
 */
const VERSION = { 'cruise-control-version': '2.5.0' };
export const TASK_HEADER = 'user-task-id';

export const withHeaders = (response: HttpResponse, headers: Readonly<Record<string, string>> = {}): HttpResponse => ({
  ...response,
  headers: { ...response.headers, ...VERSION, ...headers },
});

export const errorBody = (errorMessage: string) => ({ errorMessage, stackTrace: '', version: 1 });

export const renderError = ({ status, message }: HttpError): HttpResponse =>
  withHeaders(json(status, errorBody(message)));

/** Builds a response. Without `json=true`, the JSON is indented for people to read. */
export function respond(query: { readonly json?: boolean | undefined }, body: object, status = 200): HttpResponse {
  const whole = { ...body, version: 1 };
  return withHeaders(query.json ? json(status, whole) : text(status, `${JSON.stringify(whole, null, 2)}\n`));
}

export function linesResponse(lines: readonly string[]): HttpResponse {
  return withHeaders(
    text(
      200,
      lines.values().map((line) => `${line}\n`),
    ),
  );
}

/** Builds a JSON response with one long list, which is serialized item by item as the client reads it. */
export function listResponse(body: object, name: string, items: Iterable<unknown>): HttpResponse {
  function* pieces(): Generator<string> {
    yield `${JSON.stringify({ ...body, version: 1 }).slice(0, -1)},"${name}":[`;
    let separator = '';
    for (const item of items) {
      yield separator + JSON.stringify(item);
      separator = ',';
    }
    yield ']}';
  }
  return withHeaders(text(200, pieces(), 'application/json'));
}
