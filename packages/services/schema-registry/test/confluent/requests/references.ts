/** Schemas that use others. */
import { why } from './reasons.ts';
import { a, b, json, proto, type RegistryRequest, record } from './samples.ts';

const using = (name: string, subject: string, version = 1) => ({ references: [{ name, subject, version }] });
const outer = record('Outer', { name: 'inner', type: 'Inner' });
const top = record('Top', { name: 'outer', type: 'Outer' });
const document = json({ type: 'object', properties: { a: { $ref: 'a.json' } } });
const message = proto('import "a.proto"; message M { p.A a = 1; }');

export const references: readonly RegistryRequest[] = [
  ['POST /subjects/inner/versions', record('Inner', a)],
  ['POST /subjects/outer/versions', outer],
  ['POST /subjects/outer/versions', { ...outer, ...using('Inner', 'inner', 2) }],
  ['POST /subjects/outer/versions', { ...outer, ...using('Inner', 'none') }],
  ['POST /subjects/outer/versions', { ...outer, ...using('Inner', 'none', -1) }],
  ['POST /subjects/outer/versions', { ...outer, references: [{ name: 'Inner' }] }, why.parser],
  ['POST /subjects/outer/versions', { ...outer, ...using('Inner', 'inner') }],
  ['POST /subjects/outer/versions', { ...outer, ...using('Inner', 'inner', -1) }],
  ['POST /subjects/latest/versions', { ...outer, ...using('Inner', 'inner', -1) }],
  ['GET /subjects/latest/versions/1'],
  ['POST /subjects/top/versions', { ...top, ...using('Outer', 'outer') }],
  ['GET /subjects/outer/versions/1'],
  ['GET /schemas/ids/2'],
  ['GET /schemas/ids/3?format=resolved'],
  ['GET /schemas/ids/3/schema?format=resolved'],
  ['GET /subjects/top/versions/1/schema?format=resolved'],
  ['POST /subjects/outer', { ...outer, ...using('Inner', 'inner') }],
  ['POST /subjects/outer', outer],
  ['GET /subjects/inner/versions/1/referencedby'],
  ['GET /subjects/inner/versions/latest/referencedby'],
  ['GET /subjects/inner/versions/1/referencedby?offset=1'],
  ['GET /schemas?subjectPrefix=top'],
  ['PUT /config/inner', { compatibility: 'NONE' }],
  ['POST /subjects/inner/versions', record('Inner', a, b)],
  ['POST /compatibility/subjects/outer/versions/latest?verbose=true', { ...outer, ...using('Inner', 'inner', 2) }],
  ['POST /subjects/union/versions', { schema: '["Inner"]', ...using('Inner', 'inner', 2) }],
  ['GET /subjects/union/versions/1'],
  ['POST /subjects/a.json/versions', json({ type: 'string' })],
  ['POST /subjects/document/versions', document],
  ['POST /subjects/document/versions', { ...document, ...using('a.json', 'a.json') }],
  ['GET /subjects/document/versions/latest'],
  ['POST /subjects/a.proto/versions', proto('package p; message A {}')],
  ['POST /subjects/message/versions', { ...message, ...using('a.proto', 'a.proto') }],
  ['GET /subjects/message/versions/1'],
  // Contexts.
  ['POST /subjects/:.other:outer/versions', { ...outer, ...using('Inner', 'inner') }],
  ['POST /subjects/:.other:inner/versions', record('Inner', b)],
  ['POST /subjects/:.other:outer/versions', { ...outer, ...using('Inner', 'inner') }],
  ['GET /subjects/:.other:outer/versions/1'],
  ['GET /subjects/:.other:outer/versions/1?referenceFormat=qualified'],
  ['GET /subjects/:.other:inner/versions/1/referencedby'],
  ['DELETE /subjects/:.other:inner'],
  // Deletion.
  ['DELETE /subjects/inner'],
  ['DELETE /subjects/inner/versions/1'],
  ['DELETE /subjects/message'],
  ['GET /subjects/a.proto/versions/1/referencedby'],
  ['DELETE /subjects/a.proto'],
  ['GET /subjects/a.proto/versions/1/referencedby'],
  ['GET /subjects/message/versions/1?deleted=true'],
  ['POST /subjects/again/versions', { ...message, ...using('a.proto', 'a.proto') }],
  ['DELETE /subjects/a.proto?permanent=true'],
  ['POST /subjects/:.only:inner/versions', record('Inner', b)],
  ['POST /subjects/:.only:user/versions', { ...outer, ...using('Inner', 'inner', 1) }],
  ['POST /subjects/user', { ...outer, ...using('Inner', 'inner', 1) }],
];
