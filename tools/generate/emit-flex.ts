/**
 * Shared by the emitters of decoders, encoders and size functions: the flexibility of structs, and the names of array
 * methods.
 */
import type { FieldType, Message } from './schema.ts';
import { type Condition, condition, type Versions } from './versions.ts';

/** The condition for flexible encoding, with compact lengths and tagged fields. */
export type Flex = Condition;

/** Returns the condition under which a message is flexible, given that the version is in `versions`. */
export function flexOf(message: Message, versions: Versions): Flex {
  return condition(message.flexibleVersions, versions);
}

/** Returns the argument for parameters named `flexible`. */
export function flexArgument(flex: Flex, inline: boolean): string {
  if (flex.kind === 'always') return 'true';
  if (flex.kind === 'never') return 'false';
  return inline ? flex.expression : 'flexible';
}

/** True if the body of a function uses the variable `flexible`. */
export function needsFlexVariable(flex: Flex, body: readonly string[]): boolean {
  return flex.kind === 'test' && body.some((line) => /\bflexible\b/.test(line));
}

export type ArrayType = Extract<FieldType, { kind: 'array' }>;

/** True for arrays of primitives, which `Reader` and `Writer` handle with a single call. */
export function isPrimitiveArray(type: ArrayType): boolean {
  return type.element.kind === 'primitive';
}

/** 'Int32' for an array of int32, as in `reader.int32Array`. */
export function elementReader(type: ArrayType): string {
  if (type.element.kind !== 'primitive') throw new Error('not an array of primitives');
  const { name } = type.element;
  return name.charAt(0).toUpperCase() + name.slice(1);
}
