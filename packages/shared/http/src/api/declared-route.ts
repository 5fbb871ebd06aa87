/**
 * Declares a route once. The request validation, the handler's types and the OpenAPI description are all derived from
 * the declaration.
 */
import type { Clock } from '@skarab/base';
import type * as v from 'valibot';
import type { HttpRequest } from '../http-request.ts';
import { type HttpResponse, json } from '../http-response.ts';
import type { Route } from '../route-table.ts';
import { checkBody, checkQuery, type QueryOf, type Refuse } from './check.ts';
import type { Schema, Shape } from './schemas.ts';

/** What a route takes and returns. */
export interface RouteDetails<
  Query extends v.ObjectEntries = v.ObjectEntries,
  Body extends Schema | undefined = Schema | undefined,
  Result extends Schema | undefined = Schema | undefined,
> extends Pick<Route, 'isPublic' | 'acceptsEndSlash'> {
  /** The schemas of the query parameters. They receive strings, or undefined for a missing parameter. */
  readonly query?: Query;
  /** The request headers that the handler reads, each with its description for OpenAPI. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Body;
  /**
   * The schema of the response body. It is used to type-check the handler, and responses are not validated at run time.
   * Default: no body.
   */
  readonly returns?: Result;
  /** The HTTP statuses of a successful response, the usual one first. Default: 200, or 204 without `returns`. */
  readonly statuses?: readonly number[];
  /** The content types of the body, for OpenAPI. Default: application/json. */
  readonly bodyTypes?: readonly string[];
  /** The content types of the response, for OpenAPI. Default: application/json. */
  readonly responseTypes?: readonly string[];
}

export interface DeclaredRoute extends Route, RouteDetails {}

/** What all routes of one API have in common. */
export interface ApiStyle<Context> {
  /** The prefix of all paths. Default: none. */
  readonly prefix?: string;
  readonly defaults?: Pick<RouteDetails, 'bodyTypes' | 'responseTypes'>;
  /**
   * Wraps the handling of each request. This function checks permissions, calls `respond`, and converts errors. The
   * value that it passes to `respond` becomes the handler's first argument. Nothing is parsed before `respond` is
   * called.
   */
  readonly serve: (
    request: HttpRequest,
    respond: (context: Context) => Promise<HttpResponse>,
    route: DeclaredRoute,
  ) => Promise<HttpResponse>;
  /** Reads and parses the body. Default: `request.json()`. */
  readonly readJson?: (request: HttpRequest) => Promise<unknown>;
  /** Creates the error for a request that fails validation. Default: HttpError 400 with the problem's message. */
  readonly refuse?: Refuse;
  readonly clock: Pick<Clock, 'monotonicMs' | 'soon'>;
}

class WholeResponse {
  readonly #response: HttpResponse;

  constructor(response: HttpResponse) {
    this.#response = response;
  }

  get response(): HttpResponse {
    return this.#response;
  }
}

/**
 * Marks a complete response that the route sends unchanged. A handler uses this to return a stream, a different status,
 * or additional headers.
 */
export function asIs(response: HttpResponse): WholeResponse {
  return new WholeResponse(response);
}

interface RouteInput<Query extends v.ObjectEntries, Body> {
  readonly query: QueryOf<Query>;
  /**
   * Reads and validates the body. The body is not touched before this call, so a handler can check permissions first.
   * Call it only once.
   */
  readonly body: () => Promise<Body extends Schema ? v.InferOutput<Body> : never>;
}

// biome-ignore lint/suspicious/noConfusingVoidType: a handler without a result may pass on a Promise<void>.
type Returned<Result> = WholeResponse | (Result extends Schema ? Shape<Result> : void);

/**
 * Returns a route. `call` is its method and path, such as `GET /topics/:topic`, and `summary` says in one line what it
 * does.
 */
export type DeclareRoute<Context> = <
  Query extends v.ObjectEntries = Record<never, never>,
  Body extends Schema | undefined = undefined,
  Result extends Schema | undefined = undefined,
>(
  call: string,
  summary: string,
  details: RouteDetails<Query, Body, Result>,
  handle: (context: Context, input: RouteInput<Query, Body>) => Promise<NoInfer<Returned<Result>>>,
) => DeclaredRoute;

/**
 * Returns the function that declares the routes of an API.
 *
 * @example
 * const route = routesIn<HttpRequest>({ clock, serve: (request, respond) => respond(request) });
 * const details = { body: object({ name: v.string() }), returns: v.object({ id: COUNT }) };
 * route('POST /users', 'Creates a user', details, async (_request, { body }) => ({ id: await add((await body()).name) }));
 */
export function routesIn<Context>(style: ApiStyle<Context>): DeclareRoute<Context> {
  const { prefix = '', defaults, serve, readJson = (request) => request.json(), refuse, clock } = style;

  return (call, summary, details, handle) => {
    const [method = '', path = ''] = call.split(' ');
    const { query = {}, body, returns, statuses = [returns === undefined ? 204 : 200] } = details;
    const status = statuses[0]!;

    const respond = async (request: HttpRequest, context: Context): Promise<HttpResponse> => {
      const input = {
        query: checkQuery(query, request.query, refuse),
        body: async () => checkBody(body!, await readJson(request), clock, refuse),
      };
      const result: unknown = await handle(context, input as Parameters<typeof handle>[1]);
      if (result instanceof WholeResponse) return result.response;
      return returns === undefined ? { status, headers: {}, body: '' } : json(status, result);
    };

    const route: DeclaredRoute = {
      ...defaults,
      ...details,
      method,
      path: prefix + path,
      summary,
      statuses,
      handle: (request) => serve(request, (context) => respond(request, context), route),
    };
    return route;
  };
}
