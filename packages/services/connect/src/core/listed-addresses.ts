/** Compares addresses with the entries of `connector.allowed.urls`. */

const BARE_ADDRESS = /^([\w.-]+|\[[\da-f:.]+\])(:\d+)?$/i;
/** Matches an encoded path traversal such as `..%2f`, which a server may decode before it resolves the path. */
const ENCODED_TRAVERSAL = /(\.|%2e){2}(%2f|%5c|;)|(%2f|%5c)(\.|%2e){2}/i;

/**
 * Whether an allowlist entry explicitly covers the address. The wildcard entry `*` does not count, because it would
 * allow the worker's credentials to be sent to any address.
 */
export const isListed = (address: string, entries: readonly string[]): boolean =>
  entries.some((entry) => entry === address || isBelow(urlOf(address), entry));

/** Parses an address as a URL. A bare `host:port`, such as a broker's, gets the scheme `tcp`. */
function urlOf(address: string): URL | null {
  const text = address.trim().replace(/^jdbc:/, '');
  return URL.parse(BARE_ADDRESS.test(text) ? `tcp://${text}` : text);
}

/**
 * Whether an allowlist entry covers a URL. The URL must have the entry's scheme, host and port, and its path must be at
 * or below the entry's path. For an address without a scheme, only the host and any given port must match.
 */
function isBelow(url: URL | null, entry: string): boolean {
  const allowed = urlOf(entry);
  if (url === null || allowed === null) return false;
  if (url.protocol === 'tcp:') return url.hostname === allowed.hostname && ['', allowed.port].includes(url.port);
  const isInside = `${url.pathname}/`.startsWith(allowed.pathname.replace(/\/?$/, '/'));
  return (
    url.protocol === allowed.protocol && url.host === allowed.host && isInside && !ENCODED_TRAVERSAL.test(url.pathname)
  );
}
