/**
 * Recognizes secrets in settings that are not declared as passwords in any definition. Examples are the settings that a
 * connector passes to its clients.
 */

/**
 * The placeholder that replaces a secret in a response. A request may send the placeholder back to keep the stored
 * secret.
 */
export const HIDDEN = '[hidden]';

const SECRET_NAME =
  /(password|passphrase|pwd|secret|token|credentials|authorization|jaas\.config|user\.info|(keystore|private|api|account|secret|access)[._-]?key)$/i;
const SUSPECT_NAME =
  /password|passwd|passphrase|authorization|secret|jaas|credential|token|user\.info|(private|api|access|keystore)[._-]?key/i;
const SUSPECT_VALUE = /(password|pwd|secret|token|(api|access|account)[_-]?key)=|authorization.?:|PRIVATE KEY-----/i;
/** Matches settings that hold HTTP headers. Any header can contain an API key, whatever the header's name. */
const HEADERS_NAME = /(^|[._])headers(\.(additional|custom|extra|static))?$/i;
/**
 * Matches settings that hold a webhook URL. Such a URL is a secret, because knowing its path is often enough to call
 * the webhook.
 */
const WEBHOOK_NAME = /(^|\.)(http(\.api)?|webhook)\.ur[il]$/i;
const ADDRESS_NAME = /(^|[._-])(host(name)?|port|ur[il]s?|servers|endpoint)$/i;
const PROTECTION_NAME = /security\.protocol|sasl\.mechanism|trust|sslmode|sslrootcert|identification\.algorithm/i;

/** Patterns for secrets inside a value. The secret is in the first capture group that matched. */
const SECRET_PARTS = [
  // The password in a URL, or a token in place of the user name. Base64 passwords often contain unescaped slashes.
  /:\/\/[^\s/:@]*:(?:([^\s/@]+)|(?!\d+[/?#,])([^\s@]{1,512}))@|https?:\/\/([^\s/:@]+):?@/gi,
  // Oracle's JDBC URLs have the form jdbc:oracle:thin:USER/PASSWORD@HOST.
  /jdbc:oracle:\w+:[^\s/:@]*\/(?:"([^"]+)"|([^\s@]+))@/gi,
  // A member of a JSON document, such as the key file of a service account.
  /(?:password|passphrase|secret|token|(?:private|api|access|account)[_-]?key)"\s*:\s*"((?:[^"\\]|\\.)+)"/gi,
  // An option of a login module, or a parameter of a connection string.
  /(?:password|pwd|secret|token|(?:api|access|account)[_-]?key)=(?:"([^"]+)"|'([^']+)'|([^\s&;"']+))/gi,
  /[?&](?:key|sig|signature|code|auth)=([^\s&#"']+)/gi,
  // An HTTP header with credentials.
  /(?:authorization|cookie|-token|-secret|api-?key)"?: ?"?(?:(?:Bearer|Basic) )?([^\s,"]+)/gi,
];

/** Returns whether a setting controls where a connector sends its secrets, or how they are protected in transit. */
export const isAddressName = (name: string): boolean => ADDRESS_NAME.test(name) || PROTECTION_NAME.test(name);

/** Returns the passwords and tokens within a URL, a header, or the configuration of a login module. */
export function passwordsIn(value: string): string[] {
  return SECRET_PARTS.flatMap((pattern) => Array.from(value.matchAll(pattern), (groups) => groups.slice(1).join('')));
}

/** Replaces the passwords and tokens in a string, such as an error message that quotes a URL. */
export function redact(text: string): string {
  const redactMatch = (match: string, ...groups: unknown[]): string => {
    const secret = String(groups.find((group) => group !== undefined));
    const at = match.lastIndexOf(secret);
    return match.slice(0, at) + HIDDEN + match.slice(at + secret.length);
  };
  return SECRET_PARTS.reduce((rest, pattern) => rest.replace(pattern, redactMatch), text);
}

/** Returns whether the name or the form of a setting shows that its value is, or contains, a secret. */
export function isSecretSetting(name: string, value: string): boolean {
  if (SECRET_NAME.test(name) || passwordsIn(value).length > 0) return true;
  if (HEADERS_NAME.test(name)) return /[:=]/.test(value);
  const url = /^\s*https?:/i.test(value) ? URL.parse(value) : null;
  return url !== null && (url.search !== '' || (url.pathname !== '/' && WEBHOOK_NAME.test(name)));
}

/**
 * A broader test than `isSecretSetting` that also matches harmless settings, such as `token.endpoint.url`. Use it to
 * decide whether to redact a setting itself. Do not use it to decide which values to remove from other strings.
 */
export const mayBeSecret = (name: string, value: string): boolean =>
  SUSPECT_NAME.test(name) || SUSPECT_VALUE.test(value) || isSecretSetting(name, value);
