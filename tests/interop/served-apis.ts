/**
 * Reads the APIs that a broker supports with an ApiVersions request of version 0, and skips tests that need other APIs.
 */
import { connect } from 'node:net';
import type { TestContext } from 'node:test';
import { apis } from '@skarab/protocol';
import type { BrokerProcess } from './harness.ts';

const API_VERSIONS_KEY = 18;

/** Returns the keys of the supported APIs. */
export async function servedApiKeys(port: number): Promise<ReadonlySet<number>> {
  const body = await exchange(port, requestFrame());
  const count = body.readInt32BE(6);
  return new Set(Array.from({ length: count }, (_, i) => body.readInt16BE(10 + 6 * i)));
}

/** True if the broker supports all of these APIs, such as 'EndTxn'. */
export async function serves(broker: BrokerProcess, names: readonly string[]): Promise<boolean> {
  return (await unserved(broker, names)).length === 0;
}

/** Skips the test and returns false unless the broker supports all of these APIs. */
export async function requireApis(t: TestContext, broker: BrokerProcess, names: readonly string[]): Promise<boolean> {
  const missing = await unserved(broker, names);
  if (missing.length > 0) t.skip(`not supported yet: ${missing.join(', ')}`);
  return missing.length === 0;
}

async function unserved(broker: BrokerProcess, names: readonly string[]): Promise<string[]> {
  if (names.length === 0) return [];
  const served = await servedApiKeys(broker.port);
  return names.filter((name) => {
    const api = apis.find((candidate) => candidate.name === name);
    if (api === undefined) throw new Error(`unknown API ${name}`);
    return !served.has(api.key);
  });
}

/** Returns a frame with size, key, version 0, correlation ID and a null client ID. */
function requestFrame(): Buffer {
  const frame = Buffer.alloc(14);
  frame.writeInt32BE(10, 0);
  frame.writeInt16BE(API_VERSIONS_KEY, 4);
  frame.writeInt16BE(-1, 12);
  return frame;
}

/**
 * Sends a frame and resolves with the response: correlation ID, error code, and an array of API key, minimum and
 * maximum version.
 */
function exchange(port: number, frame: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1', () => socket.write(frame));
    let received = Buffer.alloc(0);
    socket.setTimeout(10_000, () => socket.destroy(new Error('no response to ApiVersions')));
    socket.on('error', reject);
    socket.on('close', () => reject(new Error('the broker closed the connection without a response')));
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (received.length < 4 || received.length < 4 + received.readInt32BE(0)) return;
      socket.destroy();
      resolve(received.subarray(4));
    });
  });
}
