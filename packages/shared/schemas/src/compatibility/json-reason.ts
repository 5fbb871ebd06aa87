/**
 * The messages with which Confluent's Schema Registry explains why JSON Schemas are incompatible. Several types of
 * incompatibility share one message.
 */
import type { Incompatibility, SideNames } from './incompatibility.ts';

/** The first pattern that matches the type of the incompatibility selects the sentence. */
function sentenceFor(type: string, at: string, { reader: own, writer: other }: SideNames): string {
  if (/^TYPE_/.test(type)) return `A type ${at} is different between the ${own} schema and the ${other} schema`;
  if (/_CHANGED$/.test(type)) return `The value ${at} is different between the ${own} and ${other} schema`;
  if (/_INCREASED$/.test(type))
    return `The value ${at} in the ${own} schema is more than its value in the ${other} schema`;
  if (/_DECREASED$/.test(type))
    return `The value ${at} in the ${own} schema is less than its value in the ${other} schema`;
  if (/_NARROWED$/.test(type))
    return `An array or combined type ${at} has fewer elements in the ${own} schema than the ${other} schema`;
  if (/_EXTENDED$/.test(type))
    return `An array or combined type ${at} has more elements in the ${own} schema than the ${other} schema`;

  if (/_TO_OPEN_/.test(type))
    return `The ${own} schema has an open content model and has a property or item ${at} which is missing in the ${other} schema`;
  if (/_TO_UNOPEN_/.test(type))
    return `The ${own} schema has an unopen content model and has a required property ${at} which is missing in the ${other} schema`;
  if (/_FROM_CLOSED_/.test(type))
    return `The ${own} has a closed content model and is missing a property or item present ${at} in the ${other} schema`;
  if (/_ADDED_NOT_COVERED_/.test(type))
    return `The ${own} schema has a property or item ${at} which is missing in the ${other} schema and is not covered by its partially open content model`;
  if (/_REMOVED_NOT_COVERED_/.test(type))
    return `A property or item is missing in the ${own} schema but present ${at} in the ${other} schema and is not covered by its partially open content model`;
  return `The keyword ${at} in the ${own} schema is not present in the ${other} schema`;
}

export function jsonReason(type: string, path: string, names: SideNames): Incompatibility {
  return { type, path, message: sentenceFor(type, `at path '${path === '#' ? '#/' : path}'`, names) };
}
