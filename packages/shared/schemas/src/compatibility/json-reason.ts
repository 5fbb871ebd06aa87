/**
 * The sentences with which Confluent's Schema Registry describes why JSON Schemas are incompatible. One sentence serves several types.
 */
import type { Incompatibility, SideNames } from './incompatibility.ts';

type Sentence = (at: string, own: string, other: string) => string;

/** The first pattern that matches the type of the incompatibility selects the sentence. */
const SENTENCES: readonly (readonly [type: RegExp, sentence: Sentence])[] = [
  [/^TYPE_/, (at, own, other) => `A type ${at} is different between the ${own} schema and the ${other} schema`],
  [/_CHANGED$/, (at, own, other) => `The value ${at} is different between the ${own} and ${other} schema`],
  [
    /_INCREASED$/,
    (at, own, other) => `The value ${at} in the ${own} schema is more than its value in the ${other} schema`,
  ],
  [
    /_DECREASED$/,
    (at, own, other) => `The value ${at} in the ${own} schema is less than its value in the ${other} schema`,
  ],
  [
    /_NARROWED$/,
    (at, own, other) =>
      `An array or combined type ${at} has fewer elements in the ${own} schema than the ${other} schema`,
  ],
  [
    /_EXTENDED$/,
    (at, own, other) =>
      `An array or combined type ${at} has more elements in the ${own} schema than the ${other} schema`,
  ],
  [
    /_TO_OPEN_/,
    (at, own, other) =>
      `The ${own} schema has an open content model and has a property or item ${at} which is missing in the ${other} schema`,
  ],
  [
    /_TO_UNOPEN_/,
    (at, own, other) =>
      `The ${own} schema has an unopen content model and has a required property ${at} which is missing in the ${other} schema`,
  ],
  [
    /_FROM_CLOSED_/,
    (at, own, other) =>
      `The ${own} has a closed content model and is missing a property or item present ${at} in the ${other} schema`,
  ],
  [
    /_ADDED_NOT_COVERED_/,
    (at, own, other) =>
      `The ${own} schema has a property or item ${at} which is missing in the ${other} schema and is not covered by its partially open content model`,
  ],
  [
    /_REMOVED_NOT_COVERED_/,
    (at, own, other) =>
      `A property or item is missing in the ${own} schema but present ${at} in the ${other} schema and is not covered by its partially open content model`,
  ],
];

const KEYWORD_ADDED: Sentence = (at, own, other) =>
  `The keyword ${at} in the ${own} schema is not present in the ${other} schema`;

export function jsonReason(type: string, path: string, { reader, writer }: SideNames): Incompatibility {
  const sentence = SENTENCES.find(([pattern]) => pattern.test(type))?.[1] ?? KEYWORD_ADDED;
  return { type, path, message: sentence(`at path '${path === '#' ? '#/' : path}'`, reader, writer) };
}
