/** Reads the fields of a request's body. Each function returns undefined for a missing value. Errors: RestError 400 for a value of a wrong type. */
import { type Metadata, type RuleSet, RULE_LISTS } from '../registry-record.ts';
import type { SchemaReference, SchemaTags } from '@skarab/schemas';
import { LIFECYCLES, type Lifecycle } from '../association-table.ts';
import { canonicalMetadata, canonicalRules } from '../data-contract.ts';
import { RestError } from '../rest-error.ts';
import { checkRules } from '../rule-checks.ts';

export type FieldReader<Value> = (name: string, value: unknown) => Value | undefined;

export const booleanIn: FieldReader<boolean> = reader('true or false', (value) => typeof value === 'boolean');

export const stringIn: FieldReader<string> = reader('a string', (value) => typeof value === 'string');

export const integerIn: FieldReader<number> = reader(
  'an integer of up to 32 bits',
  (value) => typeof value === 'number' && value === (value | 0),
);

/** The types are checked strictly, because clients in typed languages could not read a response that has other values. */
export const metadataIn: FieldReader<Metadata> = reader(
  'an object with tags, properties and sensitive',
  (value) => hasFields(value, { tags: (tags) => isMapOf(tags, isTexts), properties: isTextMap, sensitive: isTexts }),
  canonicalMetadata,
);

export const ruleSetIn: FieldReader<RuleSet> = reader(
  'an object with lists of rules that have names',
  (value) =>
    hasFields(value, { ...all(RULE_LISTS, (rules) => isList(rules) && rules.every(isRule)), enableAt: isString }),
  canonicalRules,
);

/** Like `ruleSetIn`, for rules that are to be stored. Errors: also RestError 42210. */
export const newRuleSetIn: FieldReader<RuleSet> = (name, value) => {
  const ruleSet = ruleSetIn(name, value);
  checkRules(ruleSet);
  return ruleSet;
};

export const referencesIn: FieldReader<SchemaReference[]> = reader(
  'a list of objects with name, subject and version',
  (value) =>
    isList(value) &&
    value.every(
      (reference) =>
        isObject(reference) &&
        typeof reference['name'] === 'string' &&
        typeof reference['subject'] === 'string' &&
        Number.isInteger(reference['version']),
    ),
);

export const objectIn: FieldReader<object> = reader('an object', (value) => isObject(value));

export const objectsIn: FieldReader<Readonly<Record<string, unknown>>[]> = reader(
  'a list of objects',
  (value) => isList(value) && value.every(isObject),
);

export const lifecycleIn: FieldReader<Lifecycle> = reader('WEAK or STRONG', (value) =>
  LIFECYCLES.some((known) => known === value),
);

export const stringsIn: FieldReader<string[]> = reader('a list of strings', (value) => isStrings(value));

export const schemaTagsIn: FieldReader<SchemaTags[]> = reader(
  'a list of objects with tags and a schemaEntity, which has an entityPath and the entityType sr_record or sr_field',
  (value) =>
    isList(value) && value.every((one) => isObject(one) && isEntity(one['schemaEntity']) && isStrings(one['tags'])),
);

function reader<Value>(expected: string, isValid: Check, convert = (value: Value): Value => value): FieldReader<Value> {
  return (name, value) => {
    if (isMissing(value)) return undefined;
    if (isValid(value)) return convert(value as Value);
    throw new RestError(400, `${name} must be ${expected}`);
  };
}

type Check = (value: unknown) => boolean;

/** Checks the listed fields, each of which may be missing. Other fields need no check, because they are not stored. */
function hasFields(value: unknown, checks: Readonly<Record<string, Check>>): boolean {
  return (
    isObject(value) && Object.entries(checks).every(([name, check]) => isMissing(value[name]) || check(value[name]))
  );
}

function isRule(rule: unknown): boolean {
  const texts = all(['doc', 'type', 'expr', 'onSuccess', 'onFailure'], isString);
  const checks = {
    ...texts,
    ...RULE_CHOICES,
    tags: isTexts,
    params: isTextMap,
    disabled: (flag: unknown) => typeof flag === 'boolean',
  };
  return isObject(rule) && isString(rule['name']) && hasFields(rule, checks);
}

const all = (names: readonly string[], check: Check): Record<string, Check> =>
  Object.fromEntries(names.map((name) => [name, check]));

const RULE_CHOICES: Readonly<Record<string, Check>> = {
  kind: (kind) => ['TRANSFORM', 'CONDITION'].some((known) => known === kind),
  mode: (mode) => ['UPGRADE', 'DOWNGRADE', 'UPDOWN', 'WRITE', 'READ', 'WRITEREAD'].some((known) => known === mode),
};

const isString: Check = (value) => typeof value === 'string';

const isStrings: Check = (value) => isList(value) && value.every(isString);

const isEntity: Check = (value) =>
  isObject(value) &&
  isString(value['entityPath']) &&
  ['sr_record', 'sr_field'].some((type) => type === value['entityType']);

/** Accepts numbers and booleans too, because the canonical form converts them to strings. */
const isText: Check = (value) => typeof value !== 'object';

const isTexts: Check = (value) => isList(value) && value.every(isText);

const isTextMap: Check = (value) => isMapOf(value, isText);

const isMapOf = (value: unknown, check: Check): boolean => isObject(value) && Object.values(value).every(check);

const isMissing = (value: unknown): boolean => value === undefined || value === null;

const isList = (value: unknown): value is readonly unknown[] => Array.isArray(value);

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !isList(value);
