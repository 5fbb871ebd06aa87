/**
 * Refuses to start a service if a property that is meant to restrict access would be ignored. Other ignored properties
 * only cause a warning.
 */
import { misspelledName } from '@skarab/config';

/** The Kafka security properties that restrict access. A service marks its own such settings with `restricting`. */
const RESTRICTING = [
  'sasl.oauthbearer.expected.audience',
  'sasl.oauthbearer.expected.issuer',
  'ssl.cipher.suites',
  'ssl.enabled.protocols',
  'ssl.principal.mapping.rules',
  'ssl.truststore.location',
];

const CLASSES = 'Java classes cannot be loaded';
const MISSING = 'this service lacks that feature';
/**
 * The access restrictions of Confluent's services, their plugins and Cruise Control that Skarab does not support. Each
 * entry has a pattern for the name, a pattern for the values that restrict nothing, and the reason to show.
 */
const UNSUPPORTED: readonly (readonly [name: RegExp, harmless: RegExp, reason: string])[] = [
  [/resource\.extension\.class(es)?$|servlet\.initiali[sz][eo]r\.class(es)?$/, /^$/, CLASSES],
  [/^ssl\.engine\.factory\.class$|^sasl\.server\.callback\.handler\.class$/, /^$/, CLASSES],
  [/(^|\.)authorizer(\.|$)|^confluent\.schema\.registry\.(auth|acl)\./, /^$/, CLASSES],
  [/^api\.endpoints\.(allow|block)list$/, /^$/, MISSING],
  [/^api\.v[23]\.enable$|(^|\.)mode\.mutability$/, /^(true)?$/, MISSING],
  [/(^|\.)rate\.limit\.enabled?$|^csrf\.prevention\.enable$|^sni\.(host\.)?check\.enabled$/, /^(false)?$/, MISSING],
  [/^auth(entication)?(\.(method|type|mode|mechanism))?$/, /^(none)?$/, 'its name should be authentication.method'],
  [/^(kafka.?rest|schema.registry)[._]authentication[._](method|roles)$/, /^(none)?$/, 'its name needs no prefix'],
  [/^webserver\.security\.enable$/, /^(false)?$/, 'use authentication.method and admin.users'],
  [/^webserver\.ssl\.enable$/, /^(false)?$/, 'use listeners=https://… and ssl.keystore.*'],
  [/^two\.step\.verification\.enabled$/, /^(false)?$/, MISSING],
  [/^connector\.connection\.limit$/, /^0?$/, 'use server.connection.limit'],
  [/^listener\.name\.[^.]+\.(ssl|authentication)\./, /^$/, 'there is one listener, whose properties need no prefix'],
];

/** The most common names that `UNSUPPORTED` matches. A misspelling of one is treated like the name itself. */
const UNSUPPORTED_NAMES = [
  'api.endpoints.allowlist',
  'api.endpoints.blocklist',
  'api.v2.enable',
  'api.v3.enable',
  'csrf.prevention.enable',
  'mode.mutability',
  'rate.limit.enable',
  'resource.extension.class',
  'rest.servlet.initializor.classes',
  'two.step.verification.enabled',
  'webserver.security.enable',
  'webserver.ssl.enable',
];

/**
 * Patterns for unknown property names that look like a restriction, such as `topics.denylist`. Each is paired with a
 * pattern for the values that restrict nothing.
 */
const GUESSED: readonly (readonly [name: RegExp, harmless: RegExp])[] = [
  [/(^|\.)(allow(ed)?|(allow|white)list|permit(ted)?)(\.|$)/, /^(true|\*|\.\*)?$/],
  [/(^|\.)(den(y|ied)|(black|block|deny)list|blocked|forbid(den)?|restrict\w*|confine\w*)(\.|$)/, /^(false)?$/],
  [/(^|\.)(read\.?only|mask(s|ed|ing)?|redact\w*|audit|rbac|acls?|roles?|admins|permissions?)(\.|$)/, /^(false|\*)?$/],
  [
    /(^|\.)(oidc|login|auth[nz]?|authentication|authorization)\.(enabled?|required?|\w*(group|domain|user|email)s?)(\.|$)/,
    /^(false)?$/,
  ],
  [/(^|\.)(topics?\.excluded|excluded\.topics?)($|\.from\.(partitions?\.mov|move|rebalanc))/, /^$/],
  [/(^|\.)required?\.(oidc|login|auth\w*|ssl|tls)(\.|$)/, /^(false)?$/],
];
/**
 * Matches the environment variables that Kubernetes sets for each Service, such as CONSOLE_AUDIT_SERVICE_HOST, after
 * their conversion to property names.
 */
const SERVICE_LINK = /\.(service\.(host|port.*)|port(\.\d+\..*)?)$/;

/** Properties of Cruise Control, Strimzi and other programs that match `GUESSED` but restrict no access. */
const HARMLESS =
  /\.extrapolations\.|\.capacity\.estimation(\.|$)|metrics\.reporter\.allowlist$|\.user\.info$|(^|\.)((db|database|aws|iam)\.role|role\.(arn|session))(\.|$)/;

/**
 * Returns why an ignored property must prevent the start, or undefined if a warning is enough. `own` names the
 * service's own restricting settings.
 */
export function reasonToReject(name: string, value: string, own: readonly string[]): string | undefined {
  const spelled = misspelledName(name, UNSUPPORTED_NAMES) ?? name.toLowerCase();
  const unsupported = UNSUPPORTED.find(([pattern]) => pattern.test(spelled));
  if (unsupported !== undefined) return unsupported[1].test(value.trim().toLowerCase()) ? undefined : unsupported[2];
  const meant = misspelledName(name, [...RESTRICTING, ...own]);
  if (meant !== undefined) return `its name should be ${meant}`;

  const dotted = name.replace(/(?<=[a-z])(?=[A-Z])|[_-]/g, '.').toLowerCase();
  const prefixed = own.find((one) => dotted.endsWith(`.${one}`));
  if (prefixed !== undefined) return `${prefixed} cannot have this prefix`;
  const isGuessed = GUESSED.some(
    ([pattern, harmless]) => pattern.test(dotted) && !harmless.test(value.trim().toLowerCase()),
  );
  return isGuessed && !SERVICE_LINK.test(dotted) && !HARMLESS.test(dotted)
    ? 'the service has no such setting'
    : undefined;
}
