/** Compares addresses with the entries of `connector.allowed.urls`. */

const BARE_ADDRESS = /^([\w.-]+|\[[\da-f:.]+\])(:\d+)?$/i;
/** A server may decode `..%2f` before it resolves the path. */
const HIDDEN_PARENT = /(\.|%2e){2}(%2f|%5c|;)|(%2f|%5c)(\.|%2e){2}/i;

/** Returns whether an entry names the address. `*` names none, so it gives no address the worker's credentials. */
export const isListed = (address: string, entries: readonly string[]): boolean =>
  entries.some((entry) => entry === address || isBelow(urlOf(address), entry));

/** An address without a scheme, such as that of a broker, gets the scheme `tcp`. */
function urlOf(address: string): URL | null {
  const text = address.trim().replace(/^jdbc:/, '');
  return URL.parse(BARE_ADDRESS.test(text) ? `tcp://${text}` : text);
}

/** A URL must have the scheme, host and port of an entry, and continue its path. A bare address needs only its host. */
function isBelow(url: URL | null, entry: string): boolean {
  const allowed = urlOf(entry);
  if (url === null || allowed === null) return false;
  if (url.protocol === 'tcp:') return url.hostname === allowed.hostname && ['', allowed.port].includes(url.port);
  const isInside = `${url.pathname}/`.startsWith(allowed.pathname.replace(/\/?$/, '/'));
  return (
    url.protocol === allowed.protocol && url.host === allowed.host && isInside && !HIDDEN_PARENT.test(url.pathname)
  );
}
