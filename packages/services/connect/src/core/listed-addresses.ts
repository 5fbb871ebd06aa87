/** Compares addresses with the entries of `connector.allowed.urls`. */

const BARE_ADDRESS = /^([\w.-]+|\[[\da-f:.]+\])(:\d+)?$/i;
/** Matches an encoded path traversal such as `..%2f`, which a server may decode before it resolves the path. */
const ENCODED_TRAVERSAL = /(\.|%2e){2}(%2f|%5c|;)|(%2f|%5c)(\.|%2e){2}/i;

/**
 * Whether an allowlist entry explicitly covers the address. `*` does not count, so it never grants an address the
 * worker's credentials.
 */
export const isListed = (address: string, entries: readonly string[]): boolean =>
  entries.some((entry) => entry === address || isBelow(urlOf(address), entry));

/** Parses an address as a URL. A bare `host:port`, such as a broker's, gets the scheme `tcp`. */
function urlOf(address: string): URL | null {
  const text = address.trim().replace(/^jdbc:/, '');
  return URL.parse(BARE_ADDRESS.test(text) ? `tcp://${text}` : text);
}

/**
 * Whether an entry covers a URL. The URL must have the entry's scheme, host and port, and its path must be at or below
 * the entry's path. For a bare address, only the host must match, and the port if one is given.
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
