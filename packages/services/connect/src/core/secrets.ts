/** Keeps passwords and resolved placeholder values out of topics, REST responses and logs. */
import { ConfigError, checkVersionPrefix } from '@skarab/base';
import { type ConfigProvider, HIDDEN, passwordsIn, replaceVariables } from '@skarab/config';
import type { Properties } from '@skarab/connector';

/** Maps each secret value to its replacement: its placeholder, or `[hidden]`. It can be sent to another thread. */
export type Secrets = ReadonlyMap<string, string>;

/** The prefix of an encrypted value. A JVM worker sees it as a placeholder of an unknown config provider. */
export const ENCRYPTED = '${skarab-encrypted:';
/** Shorter secrets are not redacted, because they would match parts of ordinary messages. */
export const MIN_SECRET_LENGTH = 4;
const PLAIN_WORD = /^[a-z]{1,10}$/;

/**
 * Resolves config provider placeholders, and records the resolved values in `secrets`.
 *
 * @throws ConfigError if a provider fails.
 * @throws ConfigError if a value could not be decrypted.
 * @throws NewerFormatError
 */
export function resolvePlaceholders(
  properties: Properties,
  providers: ReadonlyMap<string, ConfigProvider>,
  secrets: Map<string, string>,
): Properties {
  for (const [name, text] of Object.entries(properties))
    if (text.startsWith(ENCRYPTED)) {
      checkVersionPrefix('encrypted-secret', text.slice(ENCRYPTED.length), `the value of ${name}`);
      throw new ConfigError(
        name,
        HIDDEN,
        'it is encrypted, and no connector.secrets.key of this worker fits. Add the key, or send the value again',
      );
    }
  const remember = (placeholder: string, value: string): void => void secrets.set(value, placeholder);
  const entries = Object.entries(properties).map(([name, text]) => [name, replaceVariables(text, providers, remember)]);
  return Object.fromEntries(entries);
}

/** Adds the values of secret properties to `secrets`, along with any passwords embedded in them. */
export function addPasswords(
  properties: Properties,
  isSecret: (name: string, value: string) => boolean,
  secrets: Map<string, string>,
): void {
  for (const [name, value] of Object.entries(properties))
    for (const secret of isSecret(name, value) ? [value, ...passwordsIn(value)] : [])
      if (!secrets.has(secret)) secrets.set(secret, HIDDEN);
}

/** Returns a function that redacts secrets in a string. It also matches their trimmed and JSON-escaped forms. */
export function createRedactor(secrets: Secrets): (text: string) => string {
  const variants = [...secrets].flatMap(([value, mask]) =>
    [value, value.trim(), JSON.stringify(value).slice(1, -1)].map((variant) => [variant, mask] as const),
  );
  return replacing(new Map(variants), aroundSecret);
}

/**
 * Splits a string at each occurrence of a secret. A secret that is a plain word matches only as a whole word.
 * Otherwise, the password `postgres` would turn `postgresql` into `[hidden]ql`, which reveals the password.
 */
function aroundSecret(text: string, value: string): string[] {
  // The lookbehind treats a backslash or percent escape, such as `%3a`, as a word boundary.
  return text.split(PLAIN_WORD.test(value) ? new RegExp(`(?<!(?<![%\\\\]\\w?)[a-z])${value}(?![a-z])`) : value);
}

/**
 * Replaces resolved secrets in a task configuration with their placeholders, even where the connector has copied a
 * value to another property.
 */
export function restorePlaceholders(
  task: Properties,
  connector: { readonly stored: Properties; readonly resolved: Properties },
  secrets: Secrets,
): Properties {
  const restore = replacing(new Map([...secrets].filter(([, mask]) => mask !== HIDDEN)));
  const restored = Object.entries(task).map(([name, value]) => [
    name,
    connector.resolved[name] === value ? connector.stored[name] : restore(value),
  ]);
  return Object.fromEntries(restored);
}

function replacing(
  masks: Secrets,
  around = (text: string, value: string) => text.split(value),
): (text: string) => string {
  const values = [...masks.keys()]
    .filter(({ length }) => length >= MIN_SECRET_LENGTH)
    .sort((a, b) => b.length - a.length);
  if (values.length === 0) return (text) => text;

  // Split once per secret instead of building one regular expression. A secret may be a large certificate, and V8
  // rejects such long regular expressions.
  return (text) => {
    let parts = [text];
    for (const value of values)
      parts = parts.flatMap((part, i) =>
        i % 2 === 1
          ? [part]
          : around(part, value).flatMap((piece, j) => (j === 0 ? [piece] : [masks.get(value)!, piece])),
      );
    return parts.join('');
  };
}
