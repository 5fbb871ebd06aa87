/**
 * Many lightweight clients that read the same topic as server-sent events. They must be cheap, because they share the
 * machine with the gateway.
 */
import { connect, type Socket } from 'node:net';
import { FatalError, retry } from '@skarab/load';

/** How many connections are opened at the same time. */
const OPENING = 100;
const TIMEOUT_MS = 30_000;
const CHECK_MS = 1;

export class EventStreams {
  readonly #request: string;
  readonly #url: URL;
  readonly #sockets: Socket[] = [];
  #opened = 0;
  #events = 0;
  #failure: Error | undefined;

  private constructor(url: URL, topic: string) {
    this.#url = url;
    this.#request = `GET /v1/topics/${topic}/records HTTP/1.1\r\nhost: ${url.host}\r\n\r\n`;
  }

  /**
   * Resolves when all streams wait for records.
   *
   * @throws Error if one of them does not open.
   */
  static async open(url: URL, topic: string, count: number): Promise<EventStreams> {
    const streams = new EventStreams(url, topic);
    try {
      for (let i = 1; i <= count; i++) {
        streams.#add();
        if (i % OPENING === 0 || i === count) await streams.#until('an event stream', () => streams.#opened === i);
      }
      return streams;
    } catch (error) {
      streams.close();
      throw error;
    }
  }

  /**
   * Resolves when the streams have received this number of events in total.
   *
   * @throws Error if the wait times out.
   * @throws Error if a stream has ended.
   */
  async received(events: number): Promise<void> {
    await this.#until('events', () => this.#events >= events);
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  #add(): void {
    const socket = connect({ host: this.#url.hostname, port: Number(this.#url.port) });
    this.#sockets.push(socket);
    socket.write(this.#request);
    socket.on('data', (chunk) => {
      // Counting chunks is enough to count events, because the gateway writes each event in one piece.
      if (chunk.includes('\ndata: ')) this.#events++;
      else if (chunk.includes('retry: ')) this.#opened++;
    });
    socket.on('error', (error) => {
      this.#failure = error;
    });
    socket.on('end', () => {
      this.#failure = new Error('the gateway has ended an event stream');
    });
  }

  async #until(what: string, isMet: () => boolean): Promise<void> {
    await retry(what, TIMEOUT_MS, CHECK_MS, async () => {
      if (this.#failure !== undefined) throw new FatalError(this.#failure.message);
      return isMet() || undefined;
    });
  }
}
