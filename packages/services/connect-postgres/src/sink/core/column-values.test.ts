import assert from 'node:assert/strict';
import { test } from 'node:test';
import { schemaOf } from '@skarab/connector';
import { createFormatter } from './column-values.ts';

test('a geography has its SRID within its bytes, and colons separate those of an array, as PostGIS reads them', () => {
  const schema = schemaOf.array(schemaOf.struct({}, { name: 'io.debezium.data.geometry.Geography' }));
  const values = ['0101000000AB', '0101000020E6100000AB', '0000000001AB'].map((text) => {
    return { wkb: Buffer.from(text, 'hex'), srid: 4326 };
  });
  assert.equal(
    createFormatter(schema, '_geography')(values as never),
    '{"0101000020E6100000AB":"0101000020E6100000AB":"0020000001000010E6AB"}',
  );
});
