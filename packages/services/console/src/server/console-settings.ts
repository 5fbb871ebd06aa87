import {
  checkedText,
  choice,
  flag,
  integer,
  list,
  optionalChoice,
  restricting,
  secret,
  text,
} from '@skarab/config/settings';
import { isHttpUrl } from '@skarab/http';

const URL_TEXT = 'an http or https URL';

/** The console. */
export const consoleSettings = {
  /** Whether the console refuses every change. `clusters.NAME.read.only=true` protects one further cluster. */
  isReadOnly: restricting(flag('read.only', true)),
  /** How users log in: not at all, with the name and password of a Kafka user, or at a provider of OpenID Connect. */
  login: restricting(choice('login.method', 'NONE', ['NONE', 'KAFKA', 'OIDC'])),
  /** Whether the console may listen beyond loopback without a login. Everybody who reaches it then has the rights of its own Kafka login. */
  allowsAnonymous: flag('allow.anonymous', false),
  /** Whether `/metrics` needs no login of `login.method`. It has the numbers and durations of requests, and no names. */
  hasPublicMetrics: flag('metrics.allow.anonymous', false),
  /** The address at which browsers reach the console, if a proxy is in front of it. OIDC needs it. With https, cookies are only sent over TLS. */
  publicUrl: checkedText('public.url', URL_TEXT, isHttpUrl),
  /** How long a login lasts. */
  sessionMs: restricting(integer('session.lifetime.ms', 28_800_000, 1000)),
  /** The issuer of OpenID Connect. Register `PUBLIC-URL/login/callback` there as the address of the redirect. */
  oidcIssuer: checkedText('oidc.issuer.url', URL_TEXT, isHttpUrl),
  /** The console's ID at the issuer. */
  oidcClientId: text('oidc.client.id', undefined),
  /** The console's secret at the issuer, unless it is a public client. */
  oidcClientSecret: secret(text('oidc.client.secret', undefined)),
  /** The scopes that the console asks for. Some issuers renew a token only with `offline_access`. */
  oidcScope: text('oidc.scope', 'openid'),
  /** The claim of the ID token, or else of the user info, that has the user's name. Choose one that users cannot change. With `email_verified: false`, `email` is refused. */
  oidcUserClaim: text('oidc.user.claim', 'sub'),
  /** If it is set, only these users may log in by OIDC. */
  oidcUsers: restricting(list('oidc.allowed.users', [])),
  /** If it is set, a user of OIDC needs one of these groups or roles. */
  oidcGroups: restricting(list('oidc.allowed.groups', [])),
  /** The claim with the groups or roles. A path such as `realm_access.roles` names a nested one. */
  oidcGroupsClaim: text('oidc.groups.claim', 'groups'),
  /** If it is set, a user of OIDC needs an address in one of these domains, with `email_verified: true`. */
  oidcDomains: restricting(list('oidc.allowed.email.domains', [])),
  /** The fields and headers to hide in all clusters, each as `TOPIC:NAME`, in which `*` stands for any text. `clusters.NAME.mask.fields` adds more for one further cluster. */
  masks: restricting(list('mask.fields', [])),
  /** The file to which each change, login and reading of records is appended as a line of JSON. Without it, they are in the console's log. */
  auditFile: restricting(text('audit.log.file', undefined)),
  /** The first page reports a group whose oldest unread record is older than this. */
  lagWarningMs: integer('lag.warning.ms', 60_000),
  /** How many searches and live views may run at once. The last tenth is kept for users who have none. */
  maxSearches: integer('max.searches', 16, 1),
};

/** A cluster. Properties with the prefix `client.` are passed to its Kafka clients. For a further cluster, put `clusters.NAME.` before each of these. */
export const clusterSettings = {
  /** The addresses of the Kafka cluster. */
  bootstrapServers: text('bootstrap.servers', 'localhost:9092'),
  /** The name of the first cluster in the page and its addresses. */
  name: text('cluster.name', 'kafka'),
  /**
   * How the console logs in to this cluster as the user. A password of `login.method=KAFKA` is passed on with PLAIN or SCRAM. A user of OIDC is passed on
   * with OAUTHBEARER, or with SCRAM and a delegation token. With NONE, all users have the rights of the console's own login.
   */
  userMechanism: restricting(
    optionalChoice('user.mechanism', ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER', 'NONE']),
  ),
  /** The URL of a schema registry. Like the next two, it may contain a name and a password for HTTP Basic. */
  registryUrl: secret(checkedText('schema.registry.url', URL_TEXT, isHttpUrl)),
  /** The URL of a worker of Kafka Connect. */
  connectUrl: secret(checkedText('connect.url', URL_TEXT, isHttpUrl)),
  /** The URL of a rebalancer. */
  rebalancerUrl: secret(checkedText('rebalancer.url', URL_TEXT, isHttpUrl)),
};
