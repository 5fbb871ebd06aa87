/** Recognizes secrets in settings that no definition declares as passwords, such as those that a connector passes to its clients. */

/** What a response has in place of a secret. A request may send it back, to keep the value. */
export const HIDDEN = '[hidden]';

const SECRET_NAME = /(password|secret|token|jaas\.config|user\.info|keystore\.key|secret\.access\.key)$/i;
const SUSPECT_NAME =
  /password|passwd|passphrase|authorization|secret|jaas|credential|token|user\.info|(private|api|access|keystore)[._-]?key/i;
const SUSPECT_VALUE = /(password|pwd|secret|token|(api|access|account)[_-]?key)=|authorization.?:/i;

/** Returns whether the name of a property shows that its value is a secret. */
export const isSecretName = (name: string): boolean => SECRET_NAME.test(name);

/** Returns the passwords within a URL or the configuration of a login module. */
export function passwordsIn(value: string): string[] {
  const found = value.matchAll(
    /:\/\/[^\s/:@]*:([^\s/@]+)@|(?:password|secret|token)=(?:"([^"]+)"|'([^']+)'|([^\s&;"']+))/gi,
  );
  return Array.from(found, (groups) => groups.slice(1).join(''));
}

/** Also true for many harmless settings, such as `token.endpoint.url`. So use it to hide a setting, but not to remove its value from other texts. */
export const mayBeSecret = (name: string, value: string): boolean =>
  SUSPECT_NAME.test(name) || SUSPECT_VALUE.test(value) || passwordsIn(value).length > 0;
