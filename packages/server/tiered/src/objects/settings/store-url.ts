/** Translates the setting `url` to the settings of Aiven's plugin. */
import { fileURLToPath } from 'node:url';
import { ConfigError } from '@skarab/base';
import { BACKEND_CLASSES } from './store-settings.ts';

/** For each URL scheme, the names of the settings that the URL's host and query parameters translate to. */
const SCHEMES: Readonly<Record<string, { readonly host: string; readonly query: Readonly<Record<string, string>> }>> = {
  s3: { host: 'storage.s3.bucket.name', query: { region: 'storage.s3.region', endpoint: 'storage.s3.endpoint.url' } },
  gs: { host: 'storage.gcs.bucket.name', query: { endpoint: 'storage.gcs.endpoint.url' } },
  azure: {
    host: 'storage.azure.container.name',
    query: { account: 'storage.azure.account.name', endpoint: 'storage.azure.endpoint.url' },
  },
};

const FORMS = 'must be s3://BUCKET/PREFIX, gs://BUCKET/PREFIX, azure://CONTAINER/PREFIX or file:///DIRECTORY';

/**
 * Returns the properties, plus the properties that the `url` setting implies.
 *
 * @throws ConfigError if the URL is invalid.
 */
export function withUrlExpanded(properties: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const text = properties.get('url')?.trim();
  if (text === undefined) return properties;
  // The error does not quote the URL, because a user may have put a secret into it.
  const invalid = (reason: string): ConfigError =>
    new ConfigError('url', /[@?]/.test(text) ? '[hidden]' : text, reason);
  const expanded = new Map(properties);
  for (const [name, value] of impliedBy(text, invalid)) {
    if ((properties.get(name) ?? value) !== value) throw invalid(`contradicts ${name}; remove one of the two`);
    expanded.set(name, value);
  }
  const pathStyle = 'storage.s3.path.style.access.enabled';
  if (/^s3:.*[?&]endpoint=/.test(text) && !expanded.has(pathStyle)) expanded.set(pathStyle, 'true');
  return expanded;
}

function* impliedBy(text: string, invalid: (reason: string) => ConfigError): Generator<[string, string]> {
  const url = URL.parse(text);
  if (url === null || url.hash !== '' || !isDecodable(url.pathname)) throw invalid(FORMS);
  if (url.username !== '' || url.password !== '')
    throw invalid('must not contain credentials, which have settings of their own');

  const name = url.protocol.slice(0, -1);
  if (name === 'file') {
    if (url.host !== '' || url.search !== '') throw invalid(FORMS);
    yield ['storage.backend.class', BACKEND_CLASSES.file];
    yield ['storage.root', fileURLToPath(url)];
    return;
  }
  if (!Object.hasOwn(SCHEMES, name) || url.hostname === '' || url.port !== '') throw invalid(FORMS);

  const { host, query } = SCHEMES[name]!;
  yield ['storage.backend.class', BACKEND_CLASSES[name as keyof typeof BACKEND_CLASSES]];
  yield [host, url.hostname];

  const path = decodeURIComponent(url.pathname).replaceAll(/^\/+|\/+$/g, '');
  if (path !== '') yield ['key.prefix', `${path}/`];
  for (const [parameter, value] of url.searchParams) {
    if (!Object.hasOwn(query, parameter))
      throw invalid(`has the parameter ${parameter}, but takes only ${Object.keys(query).join(' and ')}`);
    yield [query[parameter]!, value];
  }
}

function isDecodable(path: string): boolean {
  try {
    decodeURIComponent(path);
    return !/%2f/i.test(path);
  } catch {
    return false;
  }
}
