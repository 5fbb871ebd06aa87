/**
 * Finds the handler of a request by its method and path.
 *
 * A path consists of literal segments and `:name` segments, as in `/subjects/:subject/versions`. The first matching
 * route wins. GET routes also serve HEAD, and ignore a trailing slash. By default, routes with other methods do not
 * accept a trailing slash, because it may mean that a name is missing, as in `DELETE /config/`.
 */
import { TrieRouter } from 'hono/router/trie-router';
import { HttpError } from './http-error.ts';
import type { HttpRequest } from './http-request.ts';
import type { HttpResponse } from './http-response.ts';

/** A handler for the requests with one method and one path pattern, such as `/subjects/:subject`. */
export interface Route {
  readonly method: string;
  readonly path: string;
  /** One line for descriptions of the API, such as `Lists topics`. */
  readonly summary?: string | undefined;
  /** Returns the response. It may throw an `HttpError` for the client; any other error is logged and becomes a 500. */
  readonly handle: (request: HttpRequest) => HttpResponse | Promise<HttpResponse>;
  /** Whether the route is served without authentication. Default: false. */
  readonly isPublic?: boolean;
  /**
   * Whether links and redirects from other sites may lead to the route. Such a route must not change any state.
   * Default: false.
   */
  readonly isPage?: boolean;
  /** Whether a trailing slash is accepted even though the method is not GET. Default: false. */
  readonly acceptsEndSlash?: boolean;
}

export interface RouteMatch<Found> {
  readonly route: Found;
  readonly params: Readonly<Record<string, string>>;
}

/**
 * All routes are registered under this one method, so that a match returns the routes of every method for the path. A
 * 405 response must list those methods.
 */
const ANY_METHOD = 'ALL';

export class RouteTable<Found extends Pick<Route, 'method' | 'path' | 'acceptsEndSlash'> = Route> {
  readonly #router = new TrieRouter<Found>();

  constructor(routes: readonly Found[]) {
    for (const route of routes) {
      this.#router.add(ANY_METHOD, route.path, route);
      if (route.acceptsEndSlash === true) this.#router.add(ANY_METHOD, `${route.path}/`, route);
    }
  }

  /**
   * @throws HttpError 404 if no route matches the path.
   * @throws HttpError 405, with an `Allow` header, if the path has no route for this method.
   * @throws HttpError 400 if the path is badly encoded.
   */
  find(method: string, givenPath: string): RouteMatch<Found> {
    const path = method === 'GET' || method === 'HEAD' ? givenPath.replace(/(?<=.)\/$/, '') : givenPath;
    const [matches] = this.#router.match(ANY_METHOD, decodeExceptSlashes(path)) as [[Found, Record<string, string>][]];
    const wanted = method === 'HEAD' ? 'GET' : method;
    const found = matches.find(([route]) => route.method === wanted);
    if (found !== undefined) return { route: found[0], params: decodeSlashes(found[1]) };
    const allowed = new Set(matches.map(([route]) => route.method));
    if (allowed.size === 0) throw new HttpError(404, 'not found');
    if (allowed.has('GET')) allowed.add('HEAD');
    throw new HttpError(405, 'method not allowed', { allow: [...allowed].join(', ') });
  }
}

/**
 * Decodes a path except for encoded slashes, which must not split a segment, and encoded percent signs, which must not
 * be decoded twice.
 */
function decodeExceptSlashes(path: string): string {
  if (!path.includes('%')) return path;
  try {
    return decodeURIComponent(path.replace(/%(?=2f|25)/gi, '%25'));
  } catch {
    throw new HttpError(400, 'the path is badly encoded');
  }
}

function decodeSlashes(params: Readonly<Record<string, string>>): Record<string, string> {
  const decoded: Record<string, string> = {};
  for (const name in params) decoded[name] = params[name]!.replace(/%(2f|25)/gi, decodeURIComponent);
  return decoded;
}
