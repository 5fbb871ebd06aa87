/** Runs one scenario with kafkajs and with the adapter. */
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { connect } from 'node:net';
import * as adapter from '@skarab/kafkajs';
import type { ISocketFactory } from 'kafkajs';

process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1';

/** With the types of the original, like an application that changes its import. */
export type Library = typeof import('kafkajs');
/** An import would lack some of the exports. */
export const kafkajs = createRequire(import.meta.url)('kafkajs') as Library;
export const ours: Library = adapter as unknown as Library;

/**
 * Opens a socket that reports no end once kafkajs has closed it. After a quick restart, kafkajs would take that for the
 * end of its new connection. If it is joining a group then, it leaves a member behind, and waits for that member's
 * session to expire.
 */
const quietlyEndingSocket: ISocketFactory = ({ host, port, onConnect }) => {
  const socket = connect({ host, port }, onConnect);
  return socket.once('finish', () => socket.removeAllListeners('end'));
};

export function openLibrary({ Kafka, logLevel }: Library, { bootstrapServers }: { readonly bootstrapServers: string }) {
  const sockets = Kafka === kafkajs.Kafka ? { socketFactory: quietlyEndingSocket } : {};
  return new Kafka({ brokers: bootstrapServers.split(','), logLevel: logLevel.NOTHING, ...sockets });
}

/** Expects the same result from both libraries. `name` tells their topics apart. */
export async function compare(scenario: (library: Library, name: string) => Promise<unknown>): Promise<void> {
  const [expected, actual] = await Promise.all([scenario(kafkajs, 'original'), scenario(ours, 'adapter')]);
  assert.deepEqual(actual, expected);
}
