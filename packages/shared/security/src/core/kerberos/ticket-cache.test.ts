import assert from 'node:assert/strict';
import { test } from 'node:test';
import { grantingTicketIn } from './ticket-cache.ts';

const number = (value: number): Buffer => {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
};
const counted = (text: string): Buffer => Buffer.concat([number(text.length), Buffer.from(text)]);
const principal = (realm: string, ...names: readonly string[]): Buffer =>
  Buffer.concat([number(1), number(names.length), counted(realm), ...names.map(counted)]);
const entry = (service: Buffer, ticket: string): Buffer =>
  Buffer.concat([
    principal('R', 'alice'),
    service,
    Buffer.of(0, 18),
    counted('key'),
    Buffer.alloc(8),
    number(7),
    Buffer.alloc(9),
    number(1),
    Buffer.of(0, 2),
    counted('address'),
    number(0),
    counted(ticket),
    counted(''),
  ]);
const cache = Buffer.concat([
  Buffer.of(5, 4, 0, 2, 0, 0),
  principal('R', 'alice'),
  entry(principal('X-CACHECONF:', 'krb5_ccache_conf_data'), 'setting'),
  entry(principal('R', 'krbtgt', 'R'), 'granting'),
]);

test('finds the ticket-granting ticket of the user', () => {
  const found = grantingTicketIn(cache);
  assert.deepEqual([found?.client, found?.realm, found?.endMs], ['alice', 'R', 7000]);
  assert.equal(Buffer.from(found!.ticket).toString(), 'granting');
});

test('rejects other files and incomplete ones', () => {
  assert.throws(() => grantingTicketIn(Buffer.from('[libdefaults]')), /not a ticket cache/);
  assert.throws(() => grantingTicketIn(cache.subarray(0, -9)), /incomplete ticket cache/);
});
