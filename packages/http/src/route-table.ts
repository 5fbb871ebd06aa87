/**
 * Finds the handler of a request by its method and path.
 *
 * A path is literal segments and `:name` segments, as in `/subjects/:subject/versions`. The first matching route wins.
 * GET routes also serve HEAD, and paths that end with a slash. Other requests with such a path may lack a name, as in `DELETE /config/`.
 */
import { TrieRouter } from 'hono/router/trie-router';
import { HttpError } from './http-error.ts';
import type { HttpRequest } from './http-request.ts';
import type { HttpResponse } from './http-response.ts';

export interface Route {
  readonly method: string;
  readonly path: string;
  /** One line for descriptions of the API, such as `Lists topics`. */
  readonly summary?: string | undefined;
  /** Responds, or throws: `HttpError` for the client, anything else is logged and becomes a 500. */
  readonly handle: (request: HttpRequest) => HttpResponse | Promise<HttpResponse>;
  /** Whether clients need not authenticate. Default: false. */
  readonly isPublic?: boolean;
  /** Whether the path may end with a slash for other methods than GET. Default: false. */
  readonly acceptsEndSlash?: boolean;
}

export interface RouteMatch<Found> {
  readonly route: Found;
  readonly params: Readonly<Record<string, string>>;
}

/** The router compares methods too, but it would not tell which others a path has. */
const ANY_METHOD = 'ALL';

export class RouteTable<Found extends Pick<Route, 'method' | 'path' | 'acceptsEndSlash'> = Route> {
  readonly #router = new TrieRouter<Found>();

  constructor(routes: readonly Found[]) {
    for (const route of routes) {
      this.#router.add(ANY_METHOD, route.path, route);
      if (route.acceptsEndSlash === true) this.#router.add(ANY_METHOD, `${route.path}/`, route);
    }
  }

  /** Errors: HttpError 404, 405 with `Allow`, 400 for a path that is badly encoded. */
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

/** Leaves encoded slashes, which belong to a segment, and encoded percent signs, so that `decodeSlashes` is exact. */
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
