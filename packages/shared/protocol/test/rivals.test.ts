/**
 * Compares our encoders with those of two other clients.
 */
import { strict as assert } from 'node:assert';
import { test } from 'node:test';
import { cases } from './bench/cases.ts';

for (const { name, rivalName, bytes } of cases) {
  if (bytes === undefined) continue;
  test(`${name}: same bytes as ${rivalName}`, async () => {
    const [own, other] = await bytes();
    assert.equal(own.toString('hex'), other.toString('hex'));
  });
}
