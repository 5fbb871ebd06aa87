/**
 * Requests that Karapace and this registry got in this order, each starting empty. `responses.json` has Karapace's
 * responses; `record.ts` has recorded them.
 */

/** `difference` says why the responses differ. */
export type RegistryRequest = readonly [request: string, body?: object | undefined, difference?: string];

const record = (name: string, ...fields: object[]): string => JSON.stringify({ type: 'record', name, fields });
const object = (properties: object, more: object = {}): string =>
  JSON.stringify({ type: 'object', properties, ...more });
const json = (schema: string) => ({ schemaType: 'JSON', schema });
const a = { name: 'a', type: 'int' };
const b = { name: 'b', type: 'string' };
const one = record('R', a);
const two = record('R', a, { ...b, default: '' });
const integer = { type: 'integer' };
const text = { type: 'string' };

export const requests: readonly RegistryRequest[] = [
  // An empty registry.
  ['GET /subjects'],
  ['GET /schemas/types'],
  ['GET /config'],
  ['GET /mode'],
  ['GET /schemas/ids/1'],
  ['GET /subjects/s/versions'],
  ['GET /subjects/s/versions/1'],
  ['GET /subjects/s/versions/latest'],
  ['POST /subjects/s', { schema: one }],
  ['DELETE /subjects/s'],
  // Registration.
  ['POST /subjects/s/versions', { schema: one }],
  ['POST /subjects/s/versions', { schema: one }],
  ['POST /subjects/s/versions', { schema: ` ${one}`, schemaType: 'AVRO' }],
  ['POST /subjects/other/versions', { schema: one }],
  ['POST /subjects/s/versions', { schema: two }],
  ['POST /subjects/s/versions', { schema: record('R', a, b) }],
  ['POST /subjects/s/versions', { schema: '{' }],
  ['POST /subjects/s/versions', { schema: '' }, 'Karapace takes no contract without a schema'],
  ['POST /subjects/s/versions', {}, 'Karapace refuses requests without fields that it expects, with the code 422'],
  [
    'POST /subjects/s/versions',
    { schema: one, schemaType: 'XML' },
    'Karapace refuses requests without fields that it expects, with the code 422',
  ],
  ['POST /subjects/s/versions', { schema: '{"type":"record","name":"R"}' }],
  ['POST /subjects/s/versions', { schema: '{"type":"unknown"}' }],
  ['POST /subjects/p/versions', { schema: '"string"' }],
  // Lookup.
  ['GET /subjects'],
  ['GET /subjects/s/versions'],
  ['GET /subjects/s/versions/1'],
  ['GET /subjects/s/versions/latest'],
  ['GET /subjects/s/versions/-1'],
  ['GET /subjects/s/versions/0'],
  ['GET /subjects/s/versions/9'],
  ['GET /subjects/s/versions/x'],
  ['GET /subjects/s/versions/1/schema'],
  ['GET /subjects/s/versions/9/schema'],
  ['GET /schemas/ids/1'],
  ['GET /schemas/ids/2'],
  ['GET /schemas/ids/1/schema', undefined, 'Karapace does not have this call'],
  ['GET /schemas/ids/1?fetchMaxId=true'],
  ['GET /schemas/ids/1/versions'],
  ['GET /schemas/ids/99/versions', undefined, 'Karapace has an empty list for an unknown ID'],
  ['GET /schemas/ids/x'],
  ['GET /schemas'],
  ['GET /schemas?latestOnly=true'],
  ['POST /subjects/s', { schema: one }],
  ['POST /subjects/s', { schema: two }],
  ['POST /subjects/s', { schema: '"int"' }],
  ['POST /subjects/s', { schema: '{' }],
  // Compatibility.
  ['POST /compatibility/subjects/s/versions/latest', { schema: two }],
  ['POST /compatibility/subjects/s/versions/latest', { schema: '"int"' }, 'Karapace lists reasons without `verbose`'],
  ['POST /compatibility/subjects/s/versions/latest?verbose=true', { schema: two }],
  ['POST /compatibility/subjects/s/versions/1', { schema: one }],
  ['POST /compatibility/subjects/s/versions/9', { schema: one }],
  ['POST /compatibility/subjects/none/versions/latest', { schema: one }, 'The first schema of a subject is compatible'],
  ['POST /compatibility/subjects/s/versions', { schema: two }, 'Karapace does not have this call'],
  ['PUT /config/s', { compatibility: 'FORWARD' }],
  ['GET /config/s'],
  ['POST /subjects/s/versions', { schema: record('R', a, b) }],
  ['PUT /config/s', { compatibility: 'FULL_TRANSITIVE' }],
  ['POST /subjects/s/versions', { schema: record('R', a, b, { name: 'c', type: 'int', default: 1 }) }],
  ['POST /subjects/s/versions', { schema: record('R', b) }],
  ['PUT /config/s', { compatibility: 'SOME' }],
  ['PUT /config/s', {}, 'Karapace refuses requests without fields that it expects, with the code 422'],
  ['PUT /config', { compatibility: 'FULL' }],
  ['GET /config'],
  ['GET /config/other'],
  ['GET /config/other?defaultToGlobal=true'],
  ['PUT /config', { compatibility: 'BACKWARD' }],
  ['DELETE /config/s', undefined, 'Karapace returns the level that applies now'],
  ['GET /config/s'],
  ['DELETE /config/s', undefined, 'Karapace does not tell whether there was a level'],
  // JSON Schema.
  ['POST /subjects/j/versions', json(object({ a: integer }))],
  ['POST /subjects/j/versions', json(object({ a: text }))],
  ['POST /subjects/j/versions', json(object({ a: { type: 'number' } }))],
  ['POST /subjects/j/versions', json('{')],
  ['GET /subjects/j/versions/1'],
  ['POST /subjects/j', json(object({ a: integer }))],
  ['POST /subjects/closed/versions', json(object({ a: integer }, { additionalProperties: false }))],
  ['POST /subjects/closed/versions', json(object({ a: integer, b: text }, { additionalProperties: false }))],
  ['POST /subjects/closed/versions', json(object({ b: text }, { additionalProperties: false }))],
  // Modes.
  ['PUT /mode', { mode: 'READONLY' }, 'Karapace does not have this call'],
  ['GET /mode/s', undefined, 'Karapace has no modes of subjects'],
  ['GET /mode/s?defaultToGlobal=true', undefined, 'Karapace has no modes of subjects'],
  ['PUT /mode', { mode: 'OFF' }, 'Karapace does not have this call'],
  ['PUT /mode', { mode: 'READWRITE' }, 'Karapace does not have this call'],
  // Deletion.
  ['DELETE /subjects/s/versions/9'],
  ['DELETE /subjects/s/versions/1?permanent=true'],
  ['DELETE /subjects/s/versions/1'],
  ['DELETE /subjects/s/versions/1'],
  ['GET /subjects/s/versions'],
  ['GET /subjects/s/versions?deleted=true'],
  ['GET /subjects/s/versions/1'],
  ['GET /subjects/s/versions/1?deleted=true'],
  ['GET /schemas/ids/1'],
  ['DELETE /subjects/s/versions/1?permanent=true'],
  ['GET /subjects/s/versions?deleted=true'],
  ['DELETE /subjects/other?permanent=true'],
  ['DELETE /subjects/other'],
  ['DELETE /subjects/other'],
  ['GET /subjects'],
  ['GET /subjects?deleted=true'],
  ['POST /subjects/other/versions', { schema: one }],
  ['GET /subjects/other/versions'],
  ['DELETE /subjects/other'],
  [
    'DELETE /subjects/other?permanent=true',
    undefined,
    'Karapace keeps a deleted version whose schema is registered again',
  ],
  ['GET /subjects?deleted=true'],
  ['GET /schemas/ids/1', undefined, 'Karapace keeps schemas whose versions were all deleted permanently'],
  ['POST /subjects/other/versions', { schema: one }, 'Karapace assigns the ID of a deleted schema to the same schema'],
  ['GET /subjects/other/versions'],
  ['DELETE /subjects/s/versions/latest'],
  ['GET /subjects/s/versions'],
  // Decisions that differ, and with them the next IDs.
  ['POST /subjects/p/versions', { schema: '{"type":"string"}' }, 'Karapace keeps both ways to write a primitive type'],
  [
    'POST /subjects/j/versions',
    json(object({ a: { type: 'number' } }, { required: ['a'] })),
    'Karapace accepts a property that becomes required, although old records may lack it',
  ],
];
