/**
 * Checks that any bytes are either decoded to a message that can be encoded again, or rejected with a typed error, and
 * both quickly.
 */
import { strict as assert } from 'node:assert';
import { Buffer } from 'node:buffer';
import { ProtocolError } from '../../src/wire/errors.ts';
import { Reader } from '../../src/wire/reader.ts';
import { Writer } from '../../src/wire/writer.ts';
import type { NamedCodec } from './corpus.ts';

/** The limit is on CPU time, because the machine may have other load. */
const MAX_MS = 250;

/**
 * Returns whether the bytes are a valid message.
 *
 * @throws Error if the codec behaves incorrectly.
 */
export function checkInput(codec: NamedCodec, version: number, bytes: Uint8Array): boolean {
  const reader = new Reader(bytes);
  const start = cpuMs();
  let message: object;
  try {
    message = codec.decode(reader, version);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return false;
  } finally {
    const elapsed = cpuMs() - start;
    assert.ok(elapsed < MAX_MS, `took ${elapsed} ms`);
  }
  assert.ok(reader.position <= reader.end, 'read past the end');
  checkRoundTrip(codec, version, message);
  return true;
}

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

/** Encodes a decoded message and decodes it again. */
function checkRoundTrip(codec: NamedCodec, version: number, message: object): void {
  const writer = new Writer();
  codec.encode(writer, message, version);
  assert.equal(writer.size, codec.size(message, version), 'size');
  const again = new Reader(Buffer.from(writer.toBytes()));
  assert.deepEqual(codec.decode(again, version), message);
  again.expectEnd();
}
