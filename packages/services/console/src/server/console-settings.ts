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

/** The settings of the console as a whole. */
export const consoleSettings = {
  /**
   * Whether the console rejects every change. `clusters.NAME.read.only=true` makes a single additional cluster
   * read-only.
   */
  isReadOnly: restricting(flag('read.only', true)),
  /**
   * How users log in: not at all, with a Kafka username and password, or by single sign-on (SSO) with OpenID Connect.
   */
  login: restricting(choice('login.method', 'NONE', ['NONE', 'KAFKA', 'OIDC'])),
  /**
   * Whether the console may listen on a non-loopback address without a login. Everyone who can reach it then has the
   * permissions of the console's own Kafka principal.
   */
  allowsAnonymous: flag('allow.anonymous', false),
  /**
   * Whether `/metrics` can be read without logging in. It contains request counts and durations, and no topic or user
   * names.
   */
  hasPublicMetrics: flag('metrics.allow.anonymous', false),
  /**
   * The URL at which browsers reach the console, if it is behind a proxy. OIDC requires it. With https, cookies are
   * only sent over TLS.
   */
  publicUrl: checkedText('public.url', URL_TEXT, isHttpUrl),
  /** How long a session lasts after the login. */
  sessionMs: restricting(integer('session.lifetime.ms', 28_800_000, 1000)),
  /** The issuer URL of the OpenID Connect provider. Register `PUBLIC-URL/login/callback` there as the redirect URI. */
  oidcIssuer: checkedText('oidc.issuer.url', URL_TEXT, isHttpUrl),
  /** The console's client ID at the OIDC provider. */
  oidcClientId: text('oidc.client.id', undefined),
  /** The console's client secret at the OIDC provider, unless it is a public client. */
  oidcClientSecret: secret(text('oidc.client.secret', undefined)),
  /** The scopes that the console requests. Some providers issue refresh tokens only with `offline_access`. */
  oidcScope: text('oidc.scope', 'openid'),
  /**
   * The claim, in the ID token or the userinfo response, that holds the user's name. Choose one that users cannot
   * change. `email` is rejected if `email_verified` is false.
   */
  oidcUserClaim: text('oidc.user.claim', 'sub'),
  /** If set, only these users may log in with OIDC. */
  oidcUsers: restricting(list('oidc.allowed.users', [])),
  /** If set, an OIDC user must have one of these groups or roles. */
  oidcGroups: restricting(list('oidc.allowed.groups', [])),
  /**
   * If set, only OIDC users with one of these groups or roles may make changes. The console is read-only for others.
   */
  oidcWriteGroups: restricting(list('oidc.write.groups', [])),
  /** The claim that holds the groups or roles. A path such as `realm_access.roles` names a nested claim. */
  oidcGroupsClaim: text('oidc.groups.claim', 'groups'),
  /** If set, an OIDC user must have an email address in one of these domains, with `email_verified: true`. */
  oidcDomains: restricting(list('oidc.allowed.email.domains', [])),
  /**
   * The fields and headers to mask in all clusters, each as `TOPIC:NAME`, where `*` matches any characters.
   * `clusters.NAME.mask.fields` adds rules for one additional cluster.
   */
  masks: restricting(list('mask.fields', [])),
  /**
   * The file to which every change, login and read of records is appended as a line of JSON. Without it, these entries
   * go to the console's log.
   */
  auditFile: restricting(text('audit.log.file', undefined)),
  /**
   * A group is behind if its oldest unread record is older than this, and stuck if it has not moved for this long. A
   * transaction may stay open for this long. Keep it above the commit interval of your consumers.
   */
  lagWarningMs: integer('lag.warning.ms', 60_000),
  /** How often the offsets of all topics and groups are sampled, for rates and trends, while the console is in use. */
  sampleIntervalMs: integer('offsets.sample.interval.ms', 10_000, 1000),
  /**
   * The maximum number of concurrent searches and live views. A tenth of this limit is reserved for users who have no
   * search running.
   */
  maxSearches: integer('max.searches', 16, 1),
};

/**
 * The settings of one cluster. Properties with the prefix `client.` are passed to its Kafka clients. For an additional
 * cluster, prefix each setting with `clusters.NAME.`.
 */
export const clusterSettings = {
  /** The addresses of the Kafka cluster. */
  bootstrapServers: text('bootstrap.servers', 'localhost:9092'),
  /** The name of the first cluster, in the UI and in its URLs. */
  name: text('cluster.name', 'kafka'),
  /** Whether every page and dialog marks the cluster as production. */
  isProduction: flag('cluster.production', false),
  /**
   * The SASL mechanism with which the console authenticates to this cluster as the logged-in user. With
   * `login.method=KAFKA`, choose PLAIN or SCRAM, which pass the password on. With OIDC, choose OAUTHBEARER, or SCRAM,
   * which uses a delegation token. With NONE, all users have the permissions of the console's own principal.
   */
  userMechanism: restricting(
    optionalChoice('user.mechanism', ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER', 'NONE']),
  ),
  /**
   * The URL of a schema registry. Like `connect.url` and `rebalancer.url`, it may contain a username and password for
   * HTTP Basic authentication.
   */
  registryUrl: secret(checkedText('schema.registry.url', URL_TEXT, isHttpUrl)),
  /**
   * A directory with .proto files, which is also the root of their imports. Users can choose each of their messages as
   * the decoder of a key or value. The console reads the files when it starts.
   */
  protobufDirectory: text('protobuf.directory', undefined),
  /** The URL of a Kafka Connect worker. */
  connectUrl: secret(checkedText('connect.url', URL_TEXT, isHttpUrl)),
  /** The URL of a rebalancer. */
  rebalancerUrl: secret(checkedText('rebalancer.url', URL_TEXT, isHttpUrl)),
};
