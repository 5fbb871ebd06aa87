import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeCopyRow } from './copy-row.ts';
import { formatLsn, parseLsn } from './lsn.ts';
import { decodeMessage, encodeStatus } from './pgoutput.ts';

const xlogData = (hex: string): Buffer =>
  Buffer.from(`77 0000000100000010 ${'00'.repeat(16)} ${hex}`.replaceAll(' ', ''), 'hex');

test('an update has its old key, and distinguishes a null from an unchanged TOAST value', () => {
  assert.deepEqual(decodeMessage(xlogData('55 fffffffe 4b 0003 740000000131 6e 6e 4e 0003 7400000002c3a9 75 6e')), {
    kind: 'UPDATE',
    lsn: parseLsn('1/10'),
    relationId: 2 ** 32 - 2,
    before: ['1', null, null],
    isBeforeComplete: false,
    after: ['é', undefined, null],
  });
});

test('a commit has the position of its end, and a message does not share the memory of its bytes', () => {
  assert.deepEqual(decodeMessage(xlogData('43 00 0000000000000005 0000000000000009 0000000000000000')), {
    kind: 'COMMIT',
    lsn: 9n,
  });
  const bytes = xlogData('4d 01 0000000000000005 7000 00000001 78');
  const message = decodeMessage(bytes);
  bytes.fill(0);
  assert.deepEqual(message, {
    kind: 'MESSAGE',
    isTransactional: true,
    lsn: 5n,
    prefix: 'p',
    content: Buffer.from('x'),
  });
});

test('a status confirms exactly the given position, and not what was received', () => {
  const status = encodeStatus(9n, 5n, 946_684_800_001, true);
  assert.deepEqual(
    [status[0], ...[1, 9, 17, 25].map((at) => status.readBigInt64BE(at)), status[33]],
    [0x72, 9n, 5n, 5n, 1000n, 1],
  );
});

test('a line of COPY distinguishes a null from the text \\N', () => {
  assert.deepEqual(decodeCopyRow(Buffer.from('\\N\t\\\\N\t\ta\\tb\\né\n')), [null, '\\N', '', 'a\tb\né']);
});

test('a position keeps all 64 bits as a string', () => {
  assert.equal(formatLsn(parseLsn('7FFFFFFF/FFFFFFFF')), '7FFFFFFF/FFFFFFFF');
});

test('a large value becomes a string only if a record needs its column', () => {
  const value = (size: number): Buffer => {
    const bytes = Buffer.alloc(5 + size, 't');
    bytes.writeUInt32BE(size, 1);
    return bytes;
  };
  const insert = Buffer.concat([
    Buffer.alloc(25),
    Buffer.from('I\0\0\0\x07N\0\x03'),
    value(3),
    value(2 << 20),
    value(2 << 20),
  ]);
  const message = decodeMessage(insert, (relationId, index) => relationId === 7 && index === 2);
  assert.deepEqual('after' in message && message.after!.map((text) => text!.length), [3, 0, 2 << 20]);
});
