import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import type { Dialer, SocketEvents } from '@skarab/connections';
import { ChannelTraffic } from './channel-traffic.ts';

test('counts the bytes of a conversation in both directions and passes everything on', () => {
  const log: string[] = [];
  let remote: SocketEvents | undefined;
  const dialer: Dialer = {
    dial: (address, events) => {
      remote = events;
      return { write: (chunks) => log.push(`${address.host} ${chunks.length}`), close: () => log.push('close') };
    },
  };
  const traffic = new ChannelTraffic();

  const socket = traffic.counted(dialer).dial(
    { host: 'peer', port: 1 },
    {
      onOpen: () => log.push('open'),
      onBytes: (_chunk, length) => log.push(`bytes ${length}`),
      onFilled: (length) => log.push(`filled ${length}`),
      onClosed: (reason) => log.push(reason),
    },
  );

  remote!.onOpen();
  socket.write([new Uint8Array(3), new Uint8Array(4)]);
  remote!.onBytes(Buffer.alloc(10), 5);
  remote!.onFilled!(6);
  socket.close();
  remote!.onClosed('gone');
  assert.deepEqual(log, ['open', 'peer 2', 'bytes 5', 'filled 6', 'close', 'gone']);
  assert.deepEqual([traffic.bytesOut, traffic.bytesIn], [7, 11]);
});
