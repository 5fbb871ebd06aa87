/** The setting `compatibilityPolicy: LENIENT`, and the mode FORWARD. */
import { a, b, fixed, int, json, long, one, type RegistryRequest, record } from './samples.ts';

const [text, integer] = [{ type: 'string' }, { type: 'integer' }];
const closed = { additionalProperties: false };
const object = (properties: object, more = {}) => ({ type: 'object', properties, ...more });

const pairs: readonly (readonly [object, object])[] = [
  [object({ a: text }), object({ a: text, b: integer })],
  [object({ a: text }, closed), object({ b: integer }, closed)],
  [object({ a: text }), object({ a: text }, closed)],
  [object({ a: text }), object({ a: integer })],
  [object({ a: object({}) }), object({ a: object({ b: text }) })],
  [object({}), object({ a: text }, { required: ['a'] })],
  [object({}), object({}, { additionalProperties: text })],
  [object({}), object({}, { patternProperties: { '^a': text } })],
  [object({}, { additionalProperties: text }), object({}, closed)],
  [object({}, { additionalProperties: text }), object({}, { additionalProperties: integer })],
  [object({}, { additionalProperties: text }), object({ a: integer }, { additionalProperties: text })],
  [object({}, { patternProperties: { '^a': text } }), object({ a: integer })],
];

export const lenient: readonly RegistryRequest[] = [
  ['PUT /config', { compatibilityPolicy: 'lenient' }],
  ...pairs
    .flatMap((pair) => [pair, pair.toReversed()])
    .flatMap(([old, changed], i): RegistryRequest[] => [
      [`POST /subjects/${i}/versions`, json(old)],
      [`POST /compatibility/subjects/${i}/versions/latest`, json(changed)],
    ]),
  ['POST /subjects/0/versions', json(pairs[0]![1])],
  ['PUT /config/0', { compatibilityPolicy: 'STRICT' }],
  ['POST /compatibility/subjects/0/versions/1', json(pairs[0]![1])],
  ['POST /subjects/avro/versions', one],
  ['POST /compatibility/subjects/avro/versions/latest', record('R', a, b)],
];

export const forward: readonly RegistryRequest[] = [
  ['POST /subjects/s/versions', int],
  ['POST /subjects/old/versions', int],
  ...['', '/s', '/:.c:', '/:.__GLOBAL:'].map((path) => [`PUT /mode${path}`, { mode: 'FORWARD' }] as const),
  ['GET /mode/s?defaultToGlobal=true'],
  ['POST /subjects/s/versions', int],
  ['POST /subjects/s/versions', long],
  ['POST /subjects/:.c:s/versions', long],
  ['POST /subjects/s/versions', { ...long, id: 9 }],
  ['POST /subjects/s', int],
  ['PUT /config/s', { compatibility: 'NONE' }],
  ['DELETE /subjects/old'],
  ['PUT /mode/own', { mode: 'READWRITE' }],
  ['POST /subjects/own/versions', fixed(1)],
  ['DELETE /mode/:.__GLOBAL:'],
  ['POST /subjects/s/versions', long],
];
