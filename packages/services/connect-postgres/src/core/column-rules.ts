/**
 * Implements the settings that mask, hash or truncate a column, or propagate its source type. Each such setting has its
 * arguments in its name, as in `column.mask.with.12.chars`.
 */
import { Buffer } from 'node:buffer';
import { crypto } from '@skarab/base';
import { ConfigError, type Properties } from '@skarab/connector';
import { checkPatterns, compilePatterns, matchesAny } from './patterns.ts';
import type { ColumnInfo } from './table-info.ts';
import { jdbcSizeOf } from './types/jdbc-size.ts';

export interface ColumnEffect {
  /** The parameters to add to the field's schema. */
  readonly parameters: Readonly<Record<string, string>>;
  /** Transforms a column value, which may be null. */
  readonly change?: (value: unknown) => unknown;
  /** Whether this is a mask. Masks apply only to string fields. */
  readonly isMask?: boolean;
}

type EffectOf = (column: ColumnInfo) => ColumnEffect | undefined;

const MASKED = { parameters: { masked: 'true' }, isMask: true };

function mask(length: string): EffectOf {
  const stars = '*'.repeat(Number(length));
  return () => ({ ...MASKED, change: () => stars });
}

/** Serializes a string as Java's ObjectOutputStream does. Version 1 of Debezium's column hash digests these bytes. */
function javaSerialized(text: string): Buffer {
  const bytes: number[] = [];
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    if (unit < 0x80) bytes.push(unit);
    else if (unit < 0x800) bytes.push(0xc0 | (unit >> 6), 0x80 | (unit & 0x3f));
    else bytes.push(0xe0 | (unit >> 12), 0x80 | ((unit >> 6) & 0x3f), 0x80 | (unit & 0x3f));
  }
  const [tag, digits] = bytes.length > 0xffff ? ['7c', 16] : ['74', 4];
  return Buffer.concat([
    Buffer.from(`aced0005${tag}${bytes.length.toString(16).padStart(digits, '0')}`, 'hex'),
    Buffer.from(bytes),
  ]);
}

function hash(version: string | undefined, algorithm: string, salt: string): EffectOf {
  const name = algorithm
    .toLowerCase()
    .replace(/^sha(-|$)/, 'sha')
    .replace('/', '-')
    .replace(/^sha$/, 'sha1');
  // Report a shortened setting name, because the real name contains the salt.
  if (!crypto().getHashes().includes(name))
    throw new ConfigError('column.mask.hash', algorithm, 'Use MD5, SHA-1, SHA-256, SHA-384, SHA-512 or one of SHA3');

  const digest = (text: string): string =>
    crypto()
      .createHash(name)
      .update(salt)
      .update(version ? text : javaSerialized(text))
      .digest('hex');

  return ({ type, modifier }) => {
    const { length } = jdbcSizeOf(type, modifier);
    return { ...MASKED, change: (value) => (value === null ? null : digest(value as string).slice(0, length)) };
  };
}

function truncate(limit: string): EffectOf {
  const length = Number(limit);
  const change = (value: unknown): unknown => {
    if (typeof value === 'string') return value.slice(0, length);
    return value instanceof Uint8Array ? value.subarray(0, length) : value;
  };
  return ({ type, modifier }) =>
    (jdbcSizeOf(type, modifier).length ?? Infinity) > length
      ? { parameters: { truncateLength: String(length) }, change }
      : undefined;
}

/** The type names that the JDBC driver reports for integer columns whose default comes from a sequence. */
const SERIALS = new Map(Object.entries({ int2: 'smallserial', int4: 'serial', int8: 'bigserial' }));
const typeNameOf = ({ type, default: expression }: ColumnInfo): string =>
  (expression?.includes('nextval(') && SERIALS.get(type.name)) || type.name;

const describe: EffectOf = (column) => {
  const { length, scale } = jdbcSizeOf(column.type, column.modifier);
  const facts = { type: typeNameOf(column).toUpperCase(), length, scale, name: column.name };
  const known = Object.entries(facts).filter(([, value]) => value != null);
  return {
    parameters: Object.fromEntries(known.map(([name, value]) => [`__debezium.source.column.${name}`, String(value)])),
  };
};

/** Only the first rule that matches a column applies. Masks come first, so that no other rule can reveal a value. */
const RULES: readonly (readonly [name: RegExp, create: (...parts: string[]) => EffectOf])[] = [
  [/^column\.mask\.with\.(\d{1,6})\.chars$/, mask],
  [/^column\.mask\.hash\.(v2\.)?([^.]+)\.with\.salt\.(.+)$/, hash],
  [/^column\.truncate\.to\.(\d{1,9})\.chars$/, truncate],
  [/^(?:column|datatype)\.propagate\.source\.type$/, () => describe],
];

/**
 * Compiles the column rules into a function that returns the rule for a column. `tableId` is `schema.table`.
 *
 * @throws ConfigError
 */
export function columnRules(properties: Properties): (tableId: string, column: ColumnInfo) => ColumnEffect | undefined {
  const names = Object.keys(properties);
  const misspelled = names.find(
    (name) => /^column\.(mask|truncate)\./.test(name) && !RULES.some(([pattern]) => pattern.test(name)),
  );
  if (misspelled !== undefined)
    throw new ConfigError(
      withoutSalt(misspelled),
      properties[misspelled]!,
      'The name must be column.mask.with.N.chars, column.mask.hash.ALGORITHM.with.salt.SALT or column.truncate.to.N.chars',
    );

  const rules = RULES.flatMap(([pattern, create]) =>
    names
      .filter((name) => pattern.test(name))
      .map((name) => {
        const reason = checkPatterns(properties[name]!);
        if (reason !== undefined) throw new ConfigError(withoutSalt(name), properties[name]!, reason);
        return {
          patterns: compilePatterns(properties[name]),
          isByType: name.startsWith('datatype'),
          effectOf: create(...pattern.exec(name)!.slice(1)),
        };
      }),
  );

  return (tableId, column) =>
    rules
      .find(({ patterns, isByType }) =>
        matchesAny(patterns, `${tableId}.${isByType ? typeNameOf(column) : column.name}`),
      )
      ?.effectOf(column);
}

const withoutSalt = (name: string): string => name.replace(/\.salt\..*/s, '.salt');
