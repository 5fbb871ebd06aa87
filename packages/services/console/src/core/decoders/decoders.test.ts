import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { SEED } from '../../../../../../tests/harness/seeds.ts';
import type { Decoder } from '../../api/records.ts';
import { guessField } from '../fields.ts';
import { decodeField } from './decoders.ts';

const bytesOf = (hex: string): Buffer => Buffer.from(hex.replaceAll(' ', ''), 'hex');

test('each decoder reads the encodings of its specification', () => {
  const examples: [Decoder, string, string][] = [
    ['protobuf', '089601 1207 74657374696e67 1a03 089601', '{"1":150,"2":"testing","3":{"1":150}}'],
    ['protobuf', '2001 2002 08feffffffffffffffff01 1202ff00', '{"4":[1,2],"1":-2,"2":"0xff00"}'],
    ['protobuf', '09 0000000000002940 15 cdcccc3d 19 0700000000000000', '{"1":12.5,"2":0.1,"3":7}'],
    ['msgpack', '82 a7636f6d70616374 c3 a6736368656d61 00', '{"compact":true,"schema":0}'],
    ['msgpack', '96 ff d080 d1ff00 cd0100 cfffffffffffffffff c0', '[-1,-128,-256,256,18446744073709551615,null]'],
    ['msgpack', 'dc0003 cb4029000000000000 ca7fc00000 c402ff00', '[12.5,"NaN","0xff00"]'],
    ['msgpack', 'de0001 01 d6ff00000001', '{"1":{"extension":-1,"bytes":"0x00000001"}}'],
    ['msgpack', 'dd00000001 da0002c3bc', '["ü"]'],
    ['uuid', '00112233445566778899aabbccddeeff', '00112233-4455-6677-8899-aabbccddeeff'],
    ['float', '3dcccccd', '0.1'],
    ['int32', '41424344', '1094861636'],
  ];
  for (const [format, hex, text] of examples)
    assert.deepEqual(decodeField(bytesOf(hex), format), { format, text, size: bytesOf(hex).length });
});

test('random or hostile bytes give valid JSON, or a note', () => {
  const random = seededRandom(SEED);
  const hostile = [Buffer.alloc(100_000, 0x91), bytesOf('ddffffffff'), bytesOf('0affffffffff0f')];
  for (const bytes of [...hostile, ...Array.from({ length: 3000 }, () => Buffer.from(random.bytes(random.int(6))))])
    for (const decoder of ['protobuf', 'msgpack'] as const) {
      const { format, text, note } = decodeField(bytes, decoder);
      if (format === decoder) JSON.parse(text);
      else assert.match(note!, /cannot be decoded/);
    }
});

test('eight bytes are guessed to be a double only if they make a short one', () => {
  assert.deepEqual(
    ['4029000000000000', '0000019b76daa800', '4029a1b2c3d4e5f6'].map((hex) => guessField(bytesOf(hex)).format),
    ['double', 'int64', 'int64'],
  );
});
