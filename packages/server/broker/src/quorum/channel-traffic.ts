/** Counts the requests, responses and bytes of this node's connections to other replicas of the metadata log. */
import type { Dialer } from '@skarab/connections';

export class ChannelTraffic {
  requests = 0;
  responses = 0;
  bytesIn = 0;
  bytesOut = 0;

  /** Returns a dialer whose connections are counted. */
  counted(dialer: Dialer): Dialer {
    return {
      dial: (address, events) => {
        const { onFilled } = events;
        const socket = dialer.dial(address, {
          ...events,
          onBytes: (chunk, length) => {
            this.bytesIn += length;
            events.onBytes(chunk, length);
          },
          ...(onFilled !== undefined && {
            onFilled: (length: number) => {
              this.bytesIn += length;
              onFilled(length);
            },
          }),
        });

        return {
          write: (chunks) => {
            for (const chunk of chunks) this.bytesOut += chunk.byteLength;
            socket.write(chunks);
          },
          close: () => socket.close(),
        };
      },
    };
  }
}
