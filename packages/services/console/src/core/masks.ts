/** Which fields of which topics the console hides. */
import { ConfigError } from '@skarab/base';
import { parseExactJson } from '@skarab/serde';

export const MASK = '***';

/** The names of the hidden fields of one topic, in lower case. */
export type MaskedNames = ReadonlySet<string>;

/** Any other character in a name is more likely a mistake, such as a wrong separator, than a part of a field's name. */
const RULE = /^([\w.*-]+)\s*:\s*([\p{L}\p{N}_.*$@-]*[\p{L}\p{N}*]_*)$/u;
/** A longer name counts as masked, so that a record cannot make the patterns slow. */
const MAX_NAME_LENGTH = 500;
/** A name within a text, as in `{"email":…}` or `Struct{email=…}`. */
const NAME_IN_TEXT = /(?<![\p{L}\p{N}_.-])([\p{L}\p{N}_.-]+)\\*["']?\s*[:=]/gu;

const escaped = (text: string): string => text.replace(/[.$]/g, '\\$&');

export class Masks {
  readonly #rules: readonly { readonly topics: RegExp; readonly name: string }[];

  /** Each rule is `TOPIC:NAME`. Errors: ConfigError. */
  constructor(rules: readonly string[]) {
    this.#rules = rules.map((rule) => {
      const [, topics, name] = RULE.exec(rule) ?? [];
      if (topics === undefined || name === undefined)
        throw new ConfigError('mask.fields', rule, 'must have the form TOPIC:NAME, such as customers*:email');
      // Who writes `.*` means a regular expression, which also matches nothing.
      const pattern = topics
        .split(/\.?\*+/)
        .map(escaped)
        .join('.*');
      return { topics: new RegExp(`^${pattern}$`), name: name.toLowerCase() };
    });
  }

  of(topic: string): MaskedNames {
    return new Set(this.#rules.filter(({ topics }) => topics.test(topic)).map(({ name }) => name));
  }

  /** Returns whether a copy of a record would show nothing that its original hides. */
  allowsCopy(from: string, to: string): boolean {
    return this.of(from).isSubsetOf(this.of(to));
  }
}

/** Protobuf's `card_number` is `cardNumber` in JSON, so underscores are optional. */
const patternOf = (leaf: string): string =>
  [...leaf.replaceAll('_', '').replace(/\*+/g, '*')]
    .map((sign) => (sign === '*' ? '.*' : `${escaped(sign)}_*`))
    .join('');

/**
 * Returns a test for the name of a field or a header. It hides more than a mask asks for, but never less: `card.number`
 * hides each `number`, and `email` also hides `customer.email` and `customer_email`, as the transform Flatten writes them.
 */
export function maskTest(names: MaskedNames): (name: string) => boolean {
  if (names.size === 0) return () => false;
  const leaves = [...names].map((name) => patternOf(name.slice(name.lastIndexOf('.') + 1)));
  const pattern = new RegExp(`(^|[._])(${leaves.join('|')})($|[._])`, 'is');
  return (name) => name.length > MAX_NAME_LENGTH || pattern.test(name);
}

/** Returns whether a text that is not JSON as a whole has a masked field in it. */
export const mentionsMasked = (text: string, isMasked: (name: string) => boolean): boolean =>
  text.matchAll(NAME_IN_TEXT).some(([, name]) => isMasked(name!));

/** Hides fields at any depth, and texts that have such a field in them. Errors: SyntaxError, RangeError. */
export const maskJson = (text: string, isMasked: (name: string) => boolean): string =>
  JSON.stringify(parseExactJson(text), (name, value: unknown) =>
    isMasked(name) || (typeof value === 'string' && mentionsMasked(value, isMasked)) ? MASK : value,
  );
