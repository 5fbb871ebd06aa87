/**
 * The encoded sizes of variable-length values. `flexible` selects compact lengths (a varint of length + 1) instead of int16 or int32.
 */
import { Buffer } from 'node:buffer';
import type { TaggedField } from './values.ts';

/** For values of at most 32 bits. */
export function unsignedVarintSize(value: number): number {
  if (value < 0x80) return 1;
  if (value < 0x4000) return 2;
  if (value < 0x200000) return 3;
  return value < 0x10000000 ? 4 : 5;
}

/** Includes the length; null has only a length. */
export function stringSize(value: string | null, flexible: boolean): number {
  if (value === null) return flexible ? 1 : 2;
  const size = Buffer.byteLength(value);
  return flexible ? unsignedVarintSize(size + 1) + size : 2 + size;
}

/** For a bytes or records field, including its length. */
export function bytesSize(value: { readonly byteLength: number } | null, flexible: boolean): number {
  if (value === null) return flexible ? 1 : 4;
  const size = value.byteLength;
  return flexible ? unsignedVarintSize(size + 1) + size : 4 + size;
}

/** For the length of an array, without its elements. */
export function arrayLengthSize(items: readonly unknown[] | null, flexible: boolean): number {
  return flexible && items !== null ? unsignedVarintSize(items.length + 1) : flexible ? 1 : 4;
}

/** For an array whose elements have a fixed size. */
export function fixedArraySize(items: readonly unknown[] | null, elementSize: number, flexible: boolean): number {
  return arrayLengthSize(items, flexible) + (items === null ? 0 : items.length * elementSize);
}

export function stringArraySize(items: readonly string[] | null, flexible: boolean): number {
  let size = arrayLengthSize(items, flexible);
  if (items !== null) for (const item of items) size += stringSize(item, flexible);
  return size;
}

/** For one tagged field, including its tag and size. */
export function taggedFieldSize(tag: number, size: number): number {
  return unsignedVarintSize(tag) + unsignedVarintSize(size) + size;
}

/** For the number of tagged fields and the unknown ones. */
export function taggedSectionSize(knownCount: number, unknown: readonly TaggedField[] | undefined): number {
  if (unknown === undefined) return unsignedVarintSize(knownCount);
  let size = unsignedVarintSize(knownCount + unknown.length);
  for (const { tag, data } of unknown) size += taggedFieldSize(tag, data.length);
  return size;
}
