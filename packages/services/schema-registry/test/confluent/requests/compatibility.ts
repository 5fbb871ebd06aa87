/** Checks of compatibility, with the reasons that they give. */
import { a, b, fixed, int, json, one, proto, type RegistryRequest, record, string, two } from './samples.ts';

const object = (properties: object, more: object = {}) => json({ type: 'object', properties, ...more });
const closed = { additionalProperties: false };
const text = { type: 'string' };
const symbols = (...names: string[]) => ({ schema: JSON.stringify({ type: 'enum', name: 'E', symbols: names }) });

const change = (name: string, old: object, changed: object): RegistryRequest[] => [
  [`POST /subjects/${name}/versions`, old],
  [`POST /compatibility/subjects/${name}/versions/latest?verbose=true`, changed],
];

export const compatibility: readonly RegistryRequest[] = [
  ['POST /compatibility/subjects/s/versions', one],
  ['POST /compatibility/subjects/s/versions/latest', one],
  ['POST /compatibility/subjects/s/versions/latest?verbose=true', one],
  ['POST /compatibility/subjects/s/versions/1', one],
  ['POST /compatibility/subjects/s/versions/x', one],
  ['POST /subjects/s/versions', one],
  ['POST /subjects/s/versions', two],
  ['POST /compatibility/subjects/s/versions/latest', two],
  ['POST /compatibility/subjects/s/versions/latest', int],
  ['POST /compatibility/subjects/s/versions/1?verbose=true', two],
  ['POST /compatibility/subjects/s/versions/9', one],
  ['POST /compatibility/subjects/s/versions/latest', { schema: '{' }],
  ['POST /compatibility/subjects/s/versions/latest?verbose=true', { schema: '{' }],
  ['POST /compatibility/subjects/s/versions', { schema: '{' }],
  ['POST /compatibility/subjects/s/versions/latest', {}],
  ['POST /compatibility/subjects/s/versions/latest', { ...one, schemaType: 'XML' }],
  ['POST /compatibility/subjects/s/versions/latest?verbose=true', json(text)],
  ...['NONE', 'BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE'].flatMap(
    (compatibility): RegistryRequest[] => [
      ['PUT /config/s', { compatibility }],
      ['POST /compatibility/subjects/s/versions?verbose=true', record('R', a, b)],
      ['POST /compatibility/subjects/s/versions/1?verbose=true', record('R', a, b)],
      ['POST /compatibility/subjects/s/versions?verbose=true', string],
    ],
  ),
  ['POST /subjects/s/versions', record('R', a, b)],
  ['DELETE /subjects/s/versions/1'],
  ['POST /compatibility/subjects/s/versions/1', one],
  ['POST /subjects/s/versions', record('R', a, b)],
  // The reasons.
  ...change('name', one, record('Other', a)),
  ...change('size', fixed(1), fixed(2)),
  ...change('symbol', symbols('A', 'B', 'C'), symbols('A')),
  ...change('branch', { schema: '["null","int"]' }, { schema: '["null","string"]' }),
  ...change('field', one, record('R', { ...a, type: 'string' }, b)),
  ...change('type', object({ a: text }), object({ a: { type: 'integer' } })),
  ...change('narrow', json({ type: 'number' }), json({ type: 'integer' })),
  ...change('open', object({ a: text }), object({ a: text, b: text })),
  ...change('closed', object({ a: text, b: text }, closed), object({ a: text }, closed)),
  ...change('closing', object({ a: text }), object({ a: text }, closed)),
  ...change('required', object({ a: text }), object({ a: text }, { required: ['a'] })),
  ...change('added', object({ a: text }, closed), object({ a: text, b: text }, { ...closed, required: ['b'] })),
  ...change('length', json(text), json({ ...text, maxLength: 3 })),
  ...change('minimum', json({ type: 'number', minimum: 1 }), json({ type: 'number', minimum: 2 })),
  ...change('values', json({ enum: ['a', 'b'] }), json({ enum: ['a'] })),
  ...change('scalar', proto('message M { int32 a = 1; }'), proto('message M { string a = 1; }')),
  ...change('kind', proto('message M { int32 a = 1; }'), proto('message M { M a = 1; }')),
  ...change('named', proto('message M { M a = 1; } message N {}'), proto('message M { N a = 1; } message N {}')),
  ...change('message', proto('message M {} message N {}'), proto('message M {}')),
  ...change('package', proto('package a; message M {}'), proto('package b; message M {}')),
  ...change(
    'oneof',
    proto('message M { oneof o { int32 a = 1; int32 b = 2; } }'),
    proto('message M { oneof o { int32 a = 1; } }'),
  ),
  ...change(
    'moved',
    proto('message M { int32 a = 1; int32 b = 2; }'),
    proto('message M { oneof o { int32 a = 1; int32 b = 2; } }'),
  ),
  ['PUT /config', { compatibility: 'FORWARD' }],
  ...change('forward', object({ a: text, b: text }), object({ a: text })),
  ...change('forward-proto', proto('message M {}'), proto('message M {} message N {}')),
  ['POST /compatibility/subjects/s/versions/', one],
];
