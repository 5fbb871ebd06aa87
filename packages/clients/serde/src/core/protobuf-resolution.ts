/**
 * Finds values that change when a record is read with another Protobuf schema. Protobuf silently truncates an int64 to
 * an int32, and skips a field of another wire type.
 */
import { Buffer } from 'node:buffer';
import type { DescField, DescMessage, Message } from '@bufbuild/protobuf';

type Values = Readonly<Record<string, unknown>>;

/**
 * Returns whether any field that exists in both messages has a different type, label or oneof in each. The fields of
 * nested messages are compared too.
 */
export function hasChangedFields(written: DescMessage, own: DescMessage, seen = new Set<string>()): boolean {
  const key = `${written.typeName} ${own.typeName}`;
  if (seen.has(key)) return false;
  seen.add(key);
  return pairsOf(written, own).some(
    ([old, field]) =>
      formOf(old) !== formOf(field) ||
      (old.message !== undefined && field.message !== undefined && hasChangedFields(old.message, field.message, seen)),
  );
}

/**
 * Compares two decodings of the same record, one with the writer's schema and one with the reader's. Returns the path
 * of a field whose value differs, or undefined if there is none.
 */
export function changedPart(
  written: DescMessage,
  own: DescMessage,
  asWritten: Message,
  asRead: Message,
): string | undefined {
  for (const [old, field] of pairsOf(written, own)) {
    const before = itemsOf(old, asWritten);
    const after = itemsOf(field, asRead);
    // Allow one schema to declare the field as bytes and the other as a message, because both have the same encoding.
    const isOpaque = (old.message === undefined) !== (field.message === undefined);
    if (isOpaque && after.some((item) => isMessage(item) || !isZero(item))) continue;
    for (const [index, item] of before.entries()) {
      const other = after[index];
      if (isMessage(item) && isMessage(other) && old.message !== undefined && field.message !== undefined) {
        const inner = changedPart(old.message, field.message, item, other);
        if (inner !== undefined) return `${field.localName}.${inner}`;
      } else if (other === undefined ? !isZero(item) : textOf(item) !== textOf(other)) return field.localName;
    }
  }

  return undefined;
}

function pairsOf(written: DescMessage, own: DescMessage): [old: DescField, field: DescField][] {
  const fields = new Map(own.fields.map((field) => [field.number, field]));
  return written.fields.flatMap((old) => (fields.has(old.number) ? [[old, fields.get(old.number)!]] : []));
}

function formOf(field: DescField): string {
  const key = field.fieldKind === 'map' ? field.mapKey : '';
  return `${field.fieldKind} ${field.oneof?.name ?? ''} ${key} ${field.scalar ?? (field.enum === undefined ? 'message' : 'enum')}`;
}

/** Returns all values of a field. For a map field, the result also includes the keys. */
function itemsOf(field: DescField, message: Message): unknown[] {
  const values = message as unknown as Values;
  if (field.oneof !== undefined) {
    const chosen = values[field.oneof.localName] as { readonly case?: string; readonly value?: unknown };
    return chosen.case === field.localName ? [chosen.value] : [];
  }
  const value = values[field.localName];
  if (field.fieldKind === 'map') return Object.entries(value as Values).flat();
  return field.fieldKind === 'list' ? (value as unknown[]) : value === undefined ? [] : [value];
}

function isMessage(value: unknown): value is Message {
  return typeof value === 'object' && value !== null && '$typeName' in value;
}

/** Whether the value is empty or zero, and so may be just the default of a field that the record lacks. */
function isZero(value: unknown): boolean {
  return !isMessage(value) && ['', '0'].includes(textOf(value));
}

/**
 * Converts a value to a string for comparisons across types: 1, 1n and true are equal, and so are a string and its
 * bytes.
 */
function textOf(value: unknown): string {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('latin1');
  if (typeof value === 'string') return Buffer.from(value).toString('latin1');
  return typeof value === 'boolean' ? String(Number(value)) : String(value);
}
