/** The settings of the HTTP sink. Their names and defaults are those of Aiven's connector. */
import { tlsSettings, urlProblem } from '@skarab/connect-plugins/http';
import { type ConnectorContext, type Problem, type SettingsOf, setting } from '@skarab/connector';

const HEADER = /^[\w!#$%&'*+.^`|~-]+:[\t -~]+$/;
/** Headers that `http.headers.additional` must not set, because another setting or the sink itself sets them. */
const RESERVED = /^(?:authorization|content-type|content-length|transfer-encoding|host|connection):/i;

const headerValueProblem = (text: string): string | undefined =>
  /^[\t -~]+$/.test(text) ? undefined : 'It must be printable ASCII, and not empty';

const [connection, oauth, batching, delivery] = ['Connection', 'OAuth', 'Batching', 'Delivery'].map((group) => ({
  group,
}));

export const settings = {
  'http.url': setting.string('The address to which records are posted.', { ...connection, check: urlProblem }),
  'http.authorization.type': setting.choice('How requests are authorized.', ['none', 'oauth2', 'static'], {
    ...connection,
    default: 'none',
  }),
  'http.headers.authorization': setting.password('The value of the header Authorization, for the type `static`.', {
    ...connection,
    default: null,
    check: headerValueProblem,
  }),
  'http.headers.content.type': setting.string('The value of the header Content-Type.', {
    ...connection,
    default: null,
    check: headerValueProblem,
  }),
  'http.headers.additional': setting.list('Further headers, each as `name:value`.', { ...connection, default: '' }),
  'http.timeout': setting.int('The response timeout in seconds.', {
    ...connection,
    default: 30,
    min: 1,
    max: 86_400,
  }),
  'http.ssl.trust.all.certs': setting.boolean(
    'Whether any certificate is accepted. An attacker on the network can then read and change the requests.',
    {
      group: 'TLS',
      default: false,
      importance: 'LOW',
    },
  ),
  ...tlsSettings('http.'),
  'oauth2.access.token.url': setting.string('The token endpoint of the provider.', {
    ...oauth,
    default: null,
    check: urlProblem,
  }),
  'oauth2.client.id': setting.string('The OAuth client ID.', { ...oauth, default: null }),
  'oauth2.client.secret': setting.password('The OAuth client secret.', { ...oauth, default: null }),
  'oauth2.client.scope': setting.string('The scope of the requested token.', { ...oauth, default: null }),
  'oauth2.client.authorization.mode': setting.choice(
    'Whether ID and secret are sent in a header, or as fields of the form.',
    ['HEADER', 'URL'],
    { ...oauth, default: 'HEADER' },
  ),
  'oauth2.grant.type': setting.string('The grant type that is requested.', { ...oauth, default: 'client_credentials' }),
  'oauth2.request.grant.type.property': setting.string('The form field for the grant type.', {
    ...oauth,
    default: 'grant_type',
  }),
  'oauth2.request.client.id.property': setting.string('The form field for the ID.', {
    ...oauth,
    default: 'client_id',
  }),
  'oauth2.request.client.secret.property': setting.string('The form field for the secret.', {
    ...oauth,
    default: 'client_secret',
  }),
  'oauth2.response.token.property': setting.string("The property of the provider's response that has the token.", {
    ...oauth,
    default: 'access_token',
  }),
  'oauth2.token.renew.on.status.codes': setting.list(
    'The statuses after which a new token is requested, and the request is repeated.',
    {
      ...oauth,
      default: '401',
      check: (codes) =>
        codes.every((code) => /^[345]\d\d$/.test(code)) ? undefined : 'Each must be a status from 300 to 599',
    },
  ),
  'batching.enabled': setting.boolean('Whether a request has several records.', { ...batching, default: false }),
  'batch.max.size': setting.int('The maximum number of records in one request.', {
    ...batching,
    default: 500,
    min: 1,
    max: 1_000_000,
  }),
  'batch.prefix': setting.string('The string before the first record of a request.', { ...batching, default: '' }),
  'batch.separator': setting.string('The string between two records. Default: a line break.', {
    ...batching,
    default: null,
  }),
  'batch.suffix': setting.string('The string after the last record of a request. Default: a line break.', {
    ...batching,
    default: null,
  }),
  'max.retries': setting.int(
    'How many times a request is retried before the task hands the retry over to the worker.',
    {
      ...delivery,
      default: 1,
      min: 0,
    },
  ),
  'retry.backoff.ms': setting.int('The backoff before a request is retried, unless Retry-After asks for more.', {
    ...delivery,
    default: 3000,
    min: 0,
  }),
  'kafka.retry.backoff.ms': setting.long(
    'The minimum backoff after `max.retries` is exhausted. Default: `retry.backoff.ms`.',
    { ...delivery, default: null, min: 0, max: 86_400_000 },
  ),
  'decimal.format': setting.choice(
    'Whether a decimal is written as its bytes in base64, or as a number.',
    ['BASE64', 'NUMERIC'],
    { default: 'BASE64', importance: 'LOW' },
  ),
  'replace.null.with.default': setting.boolean('Whether a null becomes the default of its field.', {
    default: true,
    importance: 'LOW',
  }),
};

export type HttpSettings = SettingsOf<typeof settings>;

const NEEDED = {
  none: [],
  static: ['http.headers.authorization'],
  oauth2: ['oauth2.access.token.url', 'oauth2.client.id', 'oauth2.client.secret'],
} as const;

/** Validates rules that involve several settings, and rules whose error messages must not quote a secret value. */
export function findProblems({ settings: values, properties }: ConnectorContext<typeof settings>): Problem[] {
  const type = values['http.authorization.type'];
  const problems: Problem[] = NEEDED[type]
    .filter((name) => !values[name])
    .map((name) => ({ setting: name, message: `It is required with http.authorization.type=${type}` }));
  if (type !== 'static' && values['http.headers.authorization'] !== null)
    problems.push({
      setting: 'http.headers.authorization',
      message: 'It is used only with http.authorization.type=static',
    });

  const headers = values['http.headers.additional'];
  const names = new Set(headers.map((header) => header.split(':')[0]!.toLowerCase()));
  if (names.size < headers.length || headers.some((header) => !HEADER.test(header) || RESERVED.test(header))) {
    const message =
      'Each header must be name:value in ASCII and occur once. Authorization and Content-Type have their own settings.';
    problems.push({ setting: 'http.headers.additional', message });
  }

  if (properties['http.proxy.host'])
    problems.push({ setting: 'http.proxy.host', message: 'Proxies are not supported. Remove the setting.' });
  return problems;
}
