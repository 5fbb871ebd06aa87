/**
 * Handles data contracts. A data contract is the metadata and the rules of a schema. The subject's settings can supply
 * defaults and overrides for both.
 *
 * Source: the entities Metadata, Rule and RuleSet of Confluent's Java client, which has the Apache licence.
 */
import {
  type Metadata,
  RULE_LISTS,
  type Rule,
  type RuleSet,
  type SchemaContent,
  type SubjectConfig,
} from './registry-record.ts';

/**
 * Returns the schema with the metadata and rules to register. The client's values take precedence over the subject's
 * defaults, and the subject's overrides take precedence over both.
 */
export function withContract(config: SubjectConfig, content: SchemaContent): SchemaContent {
  const { defaultMetadata, overrideMetadata, defaultRuleSet, overrideRuleSet } = config;
  const metadata = merge([defaultMetadata, content.metadata, overrideMetadata], mergeMetadata);
  const ruleSet = merge([defaultRuleSet, content.ruleSet, overrideRuleSet], mergeRules);
  return {
    ...content,
    metadata: metadata && canonicalMetadata(metadata),
    ruleSet: ruleSet && canonicalRules(ruleSet),
  };
}

/**
 * Fills in missing metadata and rules from the latest version. Serializers register schemas without them, and that must
 * not switch off a rule such as the encryption of a field. To remove metadata or rules, a client sends empty ones.
 */
export function inheritContract(latest: SchemaContent | undefined, content: SchemaContent): SchemaContent {
  return { ...content, metadata: content.metadata ?? latest?.metadata, ruleSet: content.ruleSet ?? latest?.ruleSet };
}

/**
 * The metadata property that holds the version number. It makes the content unique, so that the same schema can be
 * registered again as a later version.
 */
const VERSION_PROPERTY = 'confluent:version';

export const hasVersionProperty = ({ metadata }: SchemaContent): boolean =>
  metadata?.properties?.[VERSION_PROPERTY] !== undefined;

export function withVersionProperty(content: SchemaContent, version: number): SchemaContent {
  const properties = { ...content.metadata?.properties, [VERSION_PROPERTY]: String(version) };
  return { ...content, metadata: canonicalMetadata({ ...content.metadata, properties }) };
}

/** Merges the values that are defined. Later values take precedence. */
function merge<Value>(
  values: readonly (Value | undefined)[],
  mergeTwo: (under: Value, over: Value) => Value,
): Value | undefined {
  return values.reduce((under, over) =>
    under === undefined || over === undefined ? (over ?? under) : mergeTwo(under, over),
  );
}

function mergeMetadata(under: Metadata, over: Metadata): Metadata {
  return {
    tags: { ...under.tags, ...over.tags },
    properties: { ...under.properties, ...over.properties },
    sensitive: [...(under.sensitive ?? []), ...(over.sensitive ?? [])],
  };
}

function mergeRules(under: RuleSet, over: RuleSet): RuleSet {
  const lists = RULE_LISTS.map((list) => {
    const names = new Set(over[list]?.map(({ name }) => name));
    return [list, [...(under[list] ?? []).filter(({ name }) => !names.has(name)), ...(over[list] ?? [])]];
  });
  return { ...Object.fromEntries(lists), enableAt: over.enableAt ?? under.enableAt };
}

/**
 * Returns `ruleSet` with the rules of `merged` added, and the rules named in `removed` left out. An added rule replaces
 * a rule with the same name.
 */
export function changedRules(ruleSet: RuleSet = {}, merged: RuleSet = {}, removed: readonly string[] = []): RuleSet {
  const all = mergeRules(ruleSet, merged);
  const names = new Set(removed);
  const lists = RULE_LISTS.map((list) => [list, all[list]?.filter(({ name }) => !names.has(name))]);
  return { ...all, ...Object.fromEntries(lists) };
}

export function isSameContract(one: SchemaContent, other: SchemaContent): boolean {
  return contractText(one) === contractText(other);
}

function contractText({ metadata, ruleSet }: SchemaContent): string {
  return JSON.stringify([metadata && canonicalMetadata(metadata), ruleSet && canonicalRules(ruleSet)]);
}

/**
 * Returns a form in which equal metadata serialize to the same JSON: keys are sorted, values are strings, and empty
 * parts are dropped.
 */
export function canonicalMetadata({ tags, properties, sensitive }: Metadata): Metadata {
  return {
    tags: sortedMap(tags, (names) => sortedSet(names) ?? []),
    properties: sortedMap(properties, String),
    sensitive: sortedSet(sensitive),
  };
}

/** Like `canonicalMetadata`, for a rule set. It also fills in the default values of each rule. */
export function canonicalRules(ruleSet: RuleSet): RuleSet {
  const lists = RULE_LISTS.flatMap((list) => (ruleSet[list]?.length ? [[list, ruleSet[list].map(canonicalRule)]] : []));
  return { ...Object.fromEntries(lists), enableAt: ruleSet.enableAt ?? undefined };
}

/** Replaces null by undefined or by the default, because clients may send null for a missing field. */
function canonicalRule(rule: Rule): Rule {
  return {
    name: rule.name,
    doc: rule.doc ?? undefined,
    kind: rule.kind ?? 'TRANSFORM',
    mode: rule.mode ?? 'WRITEREAD',
    type: rule.type ?? undefined,
    tags: sortedSet(rule.tags),
    params: sortedMap(rule.params, String),
    expr: rule.expr ?? undefined,
    onSuccess: rule.onSuccess ?? undefined,
    onFailure: rule.onFailure ?? undefined,
    disabled: rule.disabled === true,
  };
}

function sortedSet(names: readonly string[] | undefined): string[] | undefined {
  return names?.length ? [...new Set(names.map(String))].sort() : undefined;
}

function sortedMap<Value>(
  map: Readonly<Record<string, Value>> | undefined,
  convert: (value: Value) => Value,
): Record<string, Value> | undefined {
  const keys = Object.keys(map ?? {}).sort();
  return keys.length === 0 ? undefined : Object.fromEntries(keys.map((key) => [key, convert(map![key]!)]));
}
