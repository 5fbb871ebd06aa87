/** Parses the setting `response.http.headers.config`. Source: RestServerConfig; Jetty's HeaderFilter. */
import { ConfigError } from '@skarab/base';

const RULE = /^(set|add)(Date)?\s+([!#$%&'*+.^`|~\w-]+)\s*:\s*([\t -~]+)$/i;
/**
 * Headers that users may not configure, because the server itself sets them to control the connection and the body's
 * encoding.
 */
const RESERVED = /^(connection|content-(length|encoding)|keep-alive|proxy-connection|te|transfer-encoding|upgrade)$/;

/**
 * Returns a function that computes the configured headers for a response. The value of a date header is an offset in
 * milliseconds from the response time.
 *
 * @throws ConfigError
 */
export function responseHeaders(text: string): (nowMs: number) => Record<string, string[]> {
  const entries = (text.match(/(?:"[^"]*"|[^,])+/g) ?? []).flatMap(
    (entry) =>
      entry
        .trim()
        .replace(/^"(.*)"$/, '$1')
        .trim() || [],
  );

  const rules = entries.map((entry) => {
    const [, action = '', date, name = '', value = ''] = RULE.exec(entry) ?? [];
    if (action === '' || RESERVED.test(name.toLowerCase()) || (date !== undefined && !/^-?\d{1,15}$/.test(value)))
      throw new ConfigError(
        'response.http.headers.config',
        entry,
        'must be set, add, setDate or addDate, and then NAME: VALUE of a header that does not frame the response. A date counts milliseconds from now',
      );
    return { isAdded: action.toLowerCase() === 'add', isDate: date !== undefined, name: name.toLowerCase(), value };
  });

  return (nowMs) => {
    const headers = new Map<string, string[]>();
    for (const { isAdded, isDate, name, value } of rules) {
      const earlier = isAdded ? (headers.get(name) ?? []) : [];
      headers.set(name, [...earlier, isDate ? new Date(nowMs + Number(value)).toUTCString() : value]);
    }
    return Object.fromEntries(headers);
  };
}
