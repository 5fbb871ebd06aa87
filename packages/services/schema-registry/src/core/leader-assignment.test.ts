import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assignLeader, decodeAssignment, encodeIdentity } from './leader-assignment.ts';

const node = (host: string, isEligible = true) => encodeIdentity({ scheme: 'http', host, port: 8081, isEligible });
const textOf = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

test("nodes describe themselves and their leader in the texts of Confluent's nodes", () => {
  const identity = '{"version":1,"host":"a","port":8081,"master_eligibility":true,"scheme":"http"}';
  assert.equal(textOf(node('a')), identity);
  assert.equal(
    textOf(assignLeader([{ memberId: 'm', metadata: node('a') }])),
    `{"version":1,"error":0,"master":"m","master_identity":${identity}}`,
  );
});

test('the eligible node with the lowest address leads', () => {
  const members = [
    { memberId: '1', metadata: node('c') },
    { memberId: '2', metadata: node('a', false) },
    { memberId: '3', metadata: node('b') },
    { memberId: '4', metadata: new Uint8Array([1]) },
  ];
  assert.deepEqual(decodeAssignment(assignLeader(members)), { memberId: '3', url: 'http://b:8081' });
  assert.equal(decodeAssignment(assignLeader(members.slice(1, 2))), undefined);
  assert.equal(decodeAssignment(new Uint8Array()), undefined);
});
