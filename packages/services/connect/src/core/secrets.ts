/** Keeps the values of placeholders, and passwords, out of topics, responses and logs. */
import { ConfigError } from '@skarab/base';
import { type ConfigProvider, HIDDEN, passwordsIn, replaceVariables } from '@skarab/config';
import type { Properties } from '@skarab/connector';

/** What stands for each secret: its placeholder, or `[hidden]`. It can be sent to another thread. */
export type Secrets = ReadonlyMap<string, string>;

/** The start of a value that is encrypted. To a JVM worker, it is the placeholder of an unknown provider. */
export const ENCRYPTED = '${skarab-encrypted:';
/** Shorter values occur in any text. */
export const MIN_SECRET_LENGTH = 4;
const PLAIN_WORD = /^[a-z]{1,10}$/;

/** Replaces the placeholders, and adds their values to `secrets`. Errors: ConfigError if a provider fails, or if a value is still encrypted. */
export function resolvePlaceholders(
  properties: Properties,
  providers: ReadonlyMap<string, ConfigProvider>,
  secrets: Map<string, string>,
): Properties {
  for (const [name, text] of Object.entries(properties))
    if (text.startsWith(ENCRYPTED))
      throw new ConfigError(
        name,
        HIDDEN,
        'it is encrypted, and no connector.secrets.key of this worker fits. Add the key, or send the value again',
      );
  const remember = (placeholder: string, value: string): void => void secrets.set(value, placeholder);
  const entries = Object.entries(properties).map(([name, text]) => [name, replaceVariables(text, providers, remember)]);
  return Object.fromEntries(entries);
}

/** Adds the values of the properties that are secrets, and the passwords within them. */
export function addPasswords(
  properties: Properties,
  isSecret: (name: string, value: string) => boolean,
  secrets: Map<string, string>,
): void {
  for (const [name, value] of Object.entries(properties))
    for (const secret of isSecret(name, value) ? [value, ...passwordsIn(value)] : [])
      if (!secrets.has(secret)) secrets.set(secret, HIDDEN);
}

/** Returns a function that replaces the secrets in a text. It also finds them trimmed, and in the quotes of JSON. */
export function hiding(secrets: Secrets): (text: string) => string {
  const spellings = [...secrets].flatMap(([value, mask]) =>
    [value, value.trim(), JSON.stringify(value).slice(1, -1)].map((spelling) => [spelling, mask] as const),
  );
  return replacing(new Map(spellings), aroundSecret);
}

/** Splits a text at a secret. A plain word stays where it is only a part of a longer one: `[hidden]ql` would show that the password is `postgres`. */
function aroundSecret(text: string, value: string): string[] {
  // The letter of an escape, such as `\n` or `%3a`, does not belong to the word after it.
  return text.split(PLAIN_WORD.test(value) ? new RegExp(`(?<!(?<![%\\\\]\\w?)[a-z])${value}(?![a-z])`) : value);
}

/** Puts the placeholders back into the configuration of a task, also where the connector has moved a value to another property. */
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
  // A regular expression would do, but V8 refuses one that is as long as a large certificate.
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
