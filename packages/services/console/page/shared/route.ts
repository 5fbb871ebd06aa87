/** Hash-based routing. The URL fragment determines what the page shows: `#/CLUSTER/SECTION/NAME/TAB?QUERY`. */
import { useEffect, useState } from 'preact/hooks';

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

interface Route {
  readonly cluster: string;
  readonly path: readonly string[];
  readonly query: Readonly<Record<string, string>>;
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

function parse(hash: string): Route {
  const [, path = '', query = ''] = /^#?\/?([^?]*)\??(.*)$/s.exec(hash)!;
  const [cluster = '', ...rest] = path.split('/').map(decoded);
  return { cluster, path: rest, query: Object.fromEntries(new URLSearchParams(query)) };
}

let current = parse(location.hash);

export const currentRoute = (): Route => current;

/**
 * Subscribes to route changes. The root component calls this, so that the whole page is rendered again when the URL
 * changes.
 */
export function useRoute(): Route {
  const [, show] = useState(current);
  useEffect(() => {
    const update = (): void => {
      current = parse(location.hash);
      show(current);
    };
    update();
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  return current;
}

/** Formats a query string, leaving out parameters that are undefined, empty or false. */
export function queryText(query: Query): string {
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== '' && value !== false);
  return given.length === 0 ? '' : `?${new URLSearchParams(given.map(([name, value]) => [name, String(value)]))}`;
}

export const linkTo = (path: readonly string[], query: Query = {}, cluster = current.cluster): string =>
  `#/${[cluster, ...path].map(encodeURIComponent).join('/')}${queryText(query)}`;

/** Returns a link to the current view with some query parameters changed. */
export const linkWith = (changes: Query): string => linkTo(current.path, { ...current.query, ...changes });

export const navigate = (link: string): void => location.assign(link);
