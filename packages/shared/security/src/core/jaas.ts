/**
 * Parses JAAS configurations: the value of `sasl.jaas.config`, and files with named login contexts.
 *
 * ```
 *  org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" user_alice="secret";
 *  KafkaServer { … required …; };
 * ```
 * Source: org.apache.kafka.common.security.JaasConfig, sun.security.provider.ConfigFile. Both read tokens with
 * java.io.StreamTokenizer.
 */
import { StateError } from '@skarab/base';

export interface LoginModule {
  /** The name of the Java class. */
  readonly name: string;
  readonly options: ReadonlyMap<string, string>;
}

/**
 * A JAAS token: a word, a quoted string, a number, or a single other character. A number counts as neither a word nor a
 * string.
 */
interface Token {
  readonly kind: 'text' | 'number' | 'symbol';
  readonly text: string;
}

/** Maps SASL mechanisms to the class names of their login modules, without the packages. */
const MODULES: Readonly<Record<string, string>> = {
  PLAIN: 'PlainLoginModule',
  GSSAPI: 'Krb5LoginModule',
  OAUTHBEARER: 'OAuthBearerLoginModule',
};
const SCRAM_MODULE = 'ScramLoginModule';
const CONTROL_FLAGS: ReadonlySet<string> = new Set(['REQUIRED', 'REQUISITE', 'SUFFICIENT', 'OPTIONAL']);
/**
 * Matches one token. The capture groups are: double-quoted string, single-quoted string, word, number, symbol. A slash
 * begins a comment.
 */
const TOKEN =
  /\s+|\/\*[\s\S]*?(?:\*\/|$)|\/[^\n]*|"((?:\\.|[^"\\\n])*)"?|'((?:\\.|[^'\\\n])*)'?|([A-Za-z_$\u00a0-\uffff][\w$.\u00a0-\uffff-]*)|(-?[\d.]+)|([\s\S])/gu;
const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

/**
 * Parses the value of `sasl.jaas.config`, which must contain one login module.
 *
 * @throws StateError with Kafka's text.
 */
export function parseJaasConfig(text: string): LoginModule {
  const tokens = new Tokens(text);
  const modules: LoginModule[] = [];
  while (!tokens.isAtEnd) modules.push(parseModule(tokens));
  const [module] = modules;
  if (module === undefined) throw new StateError('Login module not specified in JAAS config');
  if (modules.length === 1) return module;
  throw new StateError(`JAAS config property contains ${modules.length} login modules, should be 1 module`);
}

/**
 * Parses a file with login contexts and returns the modules of each.
 *
 * @throws StateError
 */
export function parseJaasFile(text: string): ReadonlyMap<string, readonly LoginModule[]> {
  const tokens = new Tokens(text);
  const contexts = new Map<string, LoginModule[]>();
  while (!tokens.isAtEnd) {
    const name = tokens.next()?.text ?? '';
    if (contexts.has(name)) throw new StateError(`Configuration Error: duplicate entry ${name}`);
    tokens.expect('{');
    const modules: LoginModule[] = [];
    while (!tokens.isSymbol('}')) modules.push(parseModule(tokens));
    tokens.expect('}');
    tokens.expect(';');
    contexts.set(name, modules);
  }
  return contexts;
}

/** Returns the login module in `modules` that serves a SASL mechanism, or undefined if there is none. */
export function moduleFor(modules: readonly LoginModule[], mechanism: string): LoginModule | undefined {
  return modules.find(({ name }) => name.endsWith(`.${MODULES[mechanism] ?? SCRAM_MODULE}`));
}

/**
 * Returns whether this is one of Kafka's or Java's standard login modules. Custom modules are not supported, because
 * they would need a JVM.
 */
export function isKnownModule({ name }: LoginModule): boolean {
  return [...Object.values(MODULES), SCRAM_MODULE].some((known) => name.endsWith(`.${known}`));
}

const HIDDEN_KEY = '[hidden]';

function parseModule(tokens: Tokens): LoginModule {
  const name = tokens.next()?.text ?? '';
  const flag = tokens.next();
  if (flag === undefined) throw new StateError('Login module control flag not specified in JAAS config');
  if (flag.kind !== 'text') throw new StateError('Login module control flag is not available in the JAAS config');
  if (!CONTROL_FLAGS.has(flag.text.toUpperCase()))
    throw new StateError(`Invalid login module control flag '${flag.text}' in JAAS config`);

  const options = new Map<string, string>();
  while (!tokens.isAtEnd && !tokens.isSymbol(';')) {
    const key = tokens.next()!.text;
    const value = tokens.next()?.text === '=' ? tokens.next() : undefined;
    if (value?.kind !== 'text') {
      // Hide the key if a password came before it. If the password contains an unescaped quote, the rest of the
      // password is parsed as this key.
      const what = options.keys().some((name) => /password|secret|^user_/i.test(name)) ? HIDDEN_KEY : key;
      throw new StateError(`Value not specified for key '${what}' in JAAS config`);
    }
    options.set(key, value.text);
  }

  if (tokens.next() === undefined) throw new StateError('JAAS config entry not terminated by semi-colon');
  return { name, options };
}

class Tokens {
  readonly #tokens: readonly Token[];
  #position = 0;

  constructor(text: string) {
    this.#tokens = [...text.matchAll(TOKEN)].flatMap(tokenOf);
  }

  get isAtEnd(): boolean {
    return this.#position === this.#tokens.length;
  }

  isSymbol(symbol: string): boolean {
    const token = this.#tokens[this.#position];
    return token?.kind === 'symbol' && token.text === symbol;
  }

  next(): Token | undefined {
    return this.#tokens[this.#position++];
  }

  /** @throws StateError if the next token is not `symbol`. */
  expect(symbol: string): void {
    if (!this.isSymbol(symbol)) {
      const found = this.isAtEnd ? 'end of file' : this.#tokens[this.#position]!.text;
      throw new StateError(`Configuration Error: expected [${symbol}], found [${found}]`);
    }
    this.#position++;
  }
}

/** Converts a match of `TOKEN` to a list with one token, or to an empty list for white space and comments. */
function tokenOf([, double, single, word, number, symbol]: RegExpMatchArray): Token[] {
  const quoted = double ?? single;
  if (quoted !== undefined) return [{ kind: 'text', text: unescaped(quoted) }];
  if (word !== undefined) return [{ kind: 'text', text: word }];
  if (number !== undefined) return [{ kind: 'number', text: number }];
  return symbol === undefined ? [] : [{ kind: 'symbol', text: symbol }];
}

function unescaped(text: string): string {
  return text.replace(/\\(?:([0-3]?[0-7]{1,2})|([\s\S]))/gu, (_, octal: string | undefined, char: string) =>
    octal === undefined ? (ESCAPES[char] ?? char) : String.fromCharCode(Number.parseInt(octal, 8)),
  );
}
