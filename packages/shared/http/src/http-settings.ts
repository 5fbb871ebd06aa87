import {
  checkedList,
  checkedText,
  flag,
  integer,
  list,
  optionalChoice,
  restricting,
  type Setting,
  type SettingsOf,
  secret,
  text,
} from '@skarab/config/settings';
import { isHostPattern } from './admission/allowed-hosts.ts';
import { isNetwork } from './admission/trusted-proxies.ts';

const METHODS = ['BASIC', 'BEARER', 'CERTIFICATE'];
const MIN_SECRET_LENGTH = 16;

const methods: Setting<readonly string[]> = {
  kafkaName: 'authentication.method',
  fallback: [],
  values: `NONE, or some of ${METHODS.join(', ')}`,
  accepts: (value) => Array.isArray(value) && value.every((method) => METHODS.includes(method)),
  parse: (value) =>
    value
      .split(',')
      .map((word) => word.trim().toUpperCase())
      .filter((word) => word !== '' && word !== 'NONE'),
};

/** Returns whether a string is a URL with the scheme http or https. */
export const isHttpUrl = (value: string): boolean => /^https?:$/.test(URL.parse(value)?.protocol ?? '');

/**
 * The settings of the HTTP server. The server also reads Kafka's `ssl.*` properties for its key store and trust store,
 * and the `sasl.oauthbearer.*` properties for the keys, issuer and audience of bearer tokens. These properties have the
 * same meaning as for a broker's listeners.
 */
export const httpSettings = {
  /**
   * The address to listen on. `https` needs `ssl.keystore.*`. By default, the service listens on 127.0.0.1, on its
   * standard port.
   */
  listener: checkedText('listeners', 'one address, such as http://0.0.0.0:8081 or https://0.0.0.0:8081', isHttpUrl),
  /** The accepted authentication methods. A request must authenticate with one of them. */
  methods: restricting(methods),
  /**
   * The realm in the `WWW-Authenticate` header. If a JAAS file specifies the user file, the realm is also the name of
   * the JAAS entry.
   */
  realm: text('authentication.realm', 'Skarab'),
  /**
   * The file with the users for `BASIC`, one per line, such as `alice: password,role`. As in Confluent's services, a
   * JAAS file can name the user file instead.
   */
  usersFile: restricting(text('authentication.users.file', undefined)),
  /** With `BASIC`, a user needs one of these roles. */
  roles: restricting(list('authentication.roles', ['*'])),
  /** With `BEARER`, a token needs all of these scopes. */
  scopes: restricting(list('authentication.scopes', [])),
  /** Whether clients may or must present a certificate (mTLS). By default, they are not asked for one. */
  clientAuthentication: restricting(optionalChoice('ssl.client.authentication', ['NONE', 'REQUESTED', 'REQUIRED'])),
  /** An older setting that means the same as `ssl.client.authentication=REQUIRED`. */
  needsCertificate: restricting(flag('ssl.client.auth', false)),
  /**
   * The secret with which the nodes of a service sign the caller's name when they forward a request. It must be the
   * same on all nodes.
   */
  nodeSecret: secret(
    checkedText(
      'inter.instance.secret',
      `at least ${MIN_SECRET_LENGTH} characters`,
      ({ length }) => length >= MIN_SECRET_LENGTH,
    ),
  ),
  /**
   * The host names by which clients reach the service, or `*` for all. IP addresses, `localhost`, the machine's name,
   * container names and `host.name` are always allowed. If this is not set, other names are accepted only when TLS or
   * authentication is enabled.
   */
  allowedHosts: restricting(
    checkedList('allowed.hosts', 'names without ports, such as api.example.com or *.example.com', isHostPattern),
  ),
  /**
   * The reverse proxies whose `X-Forwarded-For` header is trusted to name the client, for logs and per-client limits.
   */
  trustedProxies: checkedList('trusted.proxies', 'IP addresses or networks, such as 10.0.0.0/8', isNetwork),
  /** The origins of the web pages that may call the service from a browser, or `*` for all. */
  corsOrigins: list('access.control.allow.origin', []),
  /** The HTTP methods that cross-origin pages may use. */
  corsMethods: list('access.control.allow.methods', ['GET', 'POST', 'HEAD']),
  /** The headers that cross-origin pages may send. */
  corsHeaders: list('access.control.allow.headers', ['X-Requested-With', 'Content-Type', 'Accept', 'Origin']),
  /** Whether the rate of each caller's requests is limited. */
  isRateLimited: restricting(flag('dos.filter.enabled', false)),
  /** With `dos.filter.enabled`, how many requests each caller may send in a second. */
  requestsPerSecond: restricting(integer('dos.filter.max.requests.per.connection.per.sec', 25, 1)),
  /** How many requests, streams and WebSockets each caller may have at a time. By default, there is no limit. */
  requestsInFlight: restricting(integer('max.requests.in.flight.per.caller', undefined, 1)),
  /**
   * The maximum number of connections from all clients together. 0 selects the service's default: 1,000 for the
   * registry and 10,000 for the gateway.
   */
  maxConnections: restricting(integer('server.connection.limit', 0)),
  /** The maximum number of connections from one IPv4 address or IPv6 network. By default, there is no limit. */
  maxConnectionsPerAddress: restricting(integer('max.connections.per.ip', undefined, 1)),
};

export type HttpSettings = SettingsOf<typeof httpSettings>;
