/** Data masking: which fields of which topics the console hides, as configured in `mask.fields`. */
import { ConfigError } from '@skarab/base';
import { parseExactJson } from '@skarab/serde';

export const MASK = '***';

/** The lowercase names of the masked fields of one topic. */
export type MaskedNames = ReadonlySet<string>;

/**
 * The syntax of a rule, `TOPIC:NAME`. Only common characters are allowed, because any other character is more likely a
 * mistake, such as a wrong separator, than part of a field name.
 */
const RULE = /^([\w.*-]+)\s*:\s*([\p{L}\p{N}_.*$@-]*[\p{L}\p{N}*]_*)$/u;
/**
 * A field name above this length always counts as masked, so that a crafted record cannot make the pattern matching
 * slow.
 */
const MAX_NAME_LENGTH = 500;
/** Matches a field name inside a string, as in `{"work email":…}`, `Struct{email=…}`, `(email)=(…)` or `<email>`. */
const NAME_IN_TEXT = /(?<=")[^"\\]{1,200}(?=\\*"\s*:)|(?<![\p{L}\p{N}_.-])[\p{L}\p{N}_.-]+(?=\\*["')]?\s*[:=>])/gu;
/** Splits a stack trace before each frame and each cause, so that a message of several lines stays whole. */
const TRACE_PARTS = /(?=\n\s+at |\ncaused by\b)/i;

/** The places between the words of a name such as `customerEmail`, `HTTPEmail`, `ns:email` or `email2`. */
const WORD_BREAK = /(?<=[\p{Ll}\p{N}])(?=\p{Lu})|(?<=\p{Lu})(?=\p{Lu}\p{Ll})|(?<=\p{L})(?=\p{N})|[^\p{L}\p{N}]/gu;

const escaped = (text: string): string => text.replace(/[.$]/g, '\\$&');

export class Masks {
  readonly #rules: readonly { readonly topics: RegExp; readonly name: string }[];

  /**
   * Each rule has the form `TOPIC:NAME`.
   *
   * @throws ConfigError
   */
  constructor(rules: readonly string[]) {
    this.#rules = rules.map((rule) => {
      const [, topics, name] = RULE.exec(rule) ?? [];
      if (topics === undefined || name === undefined)
        throw new ConfigError('mask.fields', rule, 'must have the form TOPIC:NAME, such as customers*:email');
      // Treat `.*` like `*`. A user who writes `.*` means the regular expression, so no dot is required.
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

  /** The names that are masked in any topic. */
  get all(): MaskedNames {
    return new Set(this.#rules.map(({ name }) => name));
  }

  /** Whether a record may be copied between these topics: the target must mask every field that the source masks. */
  allowsCopy(from: string, to: string): boolean {
    return this.of(from).isSubsetOf(this.of(to));
  }
}

/**
 * Returns the regular expression for a field name. Underscores and hyphens are optional, because Protobuf's
 * `card_number` is `cardNumber` in JSON.
 */
const patternOf = (leaf: string): string =>
  [...leaf.replace(/[_-]/g, '').replace(/\*+/g, '*')]
    .map((sign) => (sign === '*' ? '.*' : `${escaped(sign)}_*`))
    .join('');

/** Returns the last name of a path. `card.*` becomes `card*`, because its last name would mask every field. */
const leafOf = (path: string): string =>
  path
    .replace(/^\$\./, '')
    .replace(/(\.\*+)+$/, '*')
    .split('.')
    .at(-1)!;

/**
 * Returns a predicate that says whether a field or header name is masked. It masks at least what the rules ask for, and
 * sometimes more:
 *
 * - The rule `card.number` masks every field named `number`.
 * - The rule `email` also masks `customer.email` and `customer_email`, which the Flatten SMT produces, and other
 *   spellings of these words, such as `customerEmail` and `customer-email`.
 */
export function maskTest(names: MaskedNames): (name: string) => boolean {
  if (names.size === 0) return () => false;
  const leaves = [...names].map((name) => patternOf(leafOf(name)));
  const pattern = new RegExp(`(?<![\\p{L}\\p{N}])(${leaves.join('|')})(?![\\p{L}\\p{N}])`, 'isu');
  return (name) => name.length > MAX_NAME_LENGTH || pattern.test(name) || pattern.test(name.replace(WORD_BREAK, '_'));
}

/** Whether a string that is not valid JSON contains a masked field's name followed by `:` or `=`. */
export const mentionsMasked = (text: string, isMasked: (name: string) => boolean): boolean =>
  text.matchAll(NAME_IN_TEXT).some(([name]) => isMasked(name));

/** Cuts each message of a stack trace that names a masked field, from where it may begin to quote a record. */
export function maskTrace(trace: string, isMasked: (name: string) => boolean): string {
  const masked = (part: string): string => {
    const found = part.matchAll(NAME_IN_TEXT).find(([name]) => isMasked(name));
    return found === undefined ? part : part.slice(0, found.index).replace(/[{<[].*/s, '') + MASK;
  };
  return trace.split(TRACE_PARTS).map(masked).join('');
}

/**
 * Masks the matching fields of a JSON document at any depth. It also masks strings that contain such a field, such as
 * embedded JSON.
 *
 * @throws SyntaxError
 * @throws RangeError
 */
export const maskJson = (text: string, isMasked: (name: string) => boolean): string =>
  JSON.stringify(parseExactJson(text), (name, value: unknown) =>
    isMasked(name) || (typeof value === 'string' && mentionsMasked(value, isMasked)) ? MASK : value,
  );
