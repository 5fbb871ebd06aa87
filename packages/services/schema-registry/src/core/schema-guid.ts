/**
 * Computes the GUID of a schema, which a record may carry in a header instead of the ID. It is the MD5 hash of the
 * content's parts, joined without separators.
 *
 * Source: the entities Schema, Metadata, Rule and RuleSet of Confluent's Java client, which has the Apache licence.
 */
import { Buffer } from 'node:buffer';
import { crypto, hexUuid } from '@skarab/base';
import { canonicalMetadata, canonicalRules, isSameContract } from './data-contract.ts';
import { type Metadata, RULE_LISTS, type Rule, type RuleSet, type SchemaContent } from './registry-record.ts';

type Part = string | Uint8Array | undefined;

const PRESENT = Uint8Array.of(1);

/**
 * Returns the GUID of a schema. Different contents can have the same GUID, such as the same text with two schema types.
 * Use `isSameContent` to test for equality.
 */
export function computeGuid({ schema, references, metadata, ruleSet }: SchemaContent): string {
  const parts = [
    ...references.flatMap(({ name, subject, version }) => [name, subject, int32(version)]),
    ...(metadata === undefined ? [] : [PRESENT, ...metadataParts(metadata)]),
    ...(ruleSet === undefined ? [] : [PRESENT, ...ruleSetParts(ruleSet)]),
  ];
  const whole = parts.length === 0 ? schema : Buffer.concat([schema, ...parts].map((part) => Buffer.from(part ?? '')));
  return hexUuid(crypto().hash('md5', whole, 'buffer'));
}

export function isSameContent(one: SchemaContent, other: SchemaContent): boolean {
  const isSameText = one.schemaType === other.schemaType && one.schema === other.schema;
  return isSameText && referencesText(one) === referencesText(other) && isSameContract(one, other);
}

function referencesText({ references }: SchemaContent): string {
  return JSON.stringify(references.map(({ name, subject, version }) => [name, subject, version]));
}

function metadataParts(metadata: Metadata): Part[] {
  const { tags, properties, sensitive = [] } = canonicalMetadata(metadata);
  return [...entriesOf(tags), ...entriesOf(properties), ...sensitive];
}

function ruleSetParts(ruleSet: RuleSet): Part[] {
  const canonical = canonicalRules(ruleSet);
  return [...RULE_LISTS.flatMap((list) => canonical[list] ?? []).flatMap(ruleParts), canonical.enableAt];
}

function ruleParts(rule: Rule): Part[] {
  const { name, doc, kind, mode, type, tags = [], params, expr, onSuccess, onFailure, disabled } = rule;
  const ending = [expr, onSuccess, onFailure, disabled ? PRESENT : undefined];
  return [name, doc, kind, mode, type, ...tags, ...entriesOf(params), ...ending];
}

/** Sorts the keys again, because a JavaScript object lists integer keys first, whatever their order of insertion. */
function entriesOf(map: Readonly<Record<string, string | readonly string[]>> = {}): string[] {
  return Object.keys(map)
    .sort()
    .flatMap((key) => [key, map[key]!].flat());
}

function int32(value: number): Uint8Array {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value | 0);
  return bytes;
}
