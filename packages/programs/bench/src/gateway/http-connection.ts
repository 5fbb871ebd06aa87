/**
 * A connection that sends pre-encoded HTTP requests one after the other. It must be cheap, because it shares the
 * machine with the server.
 */
import { connect, type Socket } from 'node:net';

const LENGTH = /\r\ncontent-length: *(\d+)/i;
const OK_LINE = '"error_code":200';

export class HttpConnection {
  readonly #socket: Socket;
  #received = '';
  #onReceived: (error?: Error) => void = () => {};

  private constructor(socket: Socket) {
    this.#socket = socket;
    const fail = (): void => this.#onReceived(new Error('the server has closed the connection'));
    socket
      .setEncoding('latin1')
      .setNoDelay()
      .on('data', (chunk: string) => {
        this.#received += chunk;
        this.#onReceived();
      })
      .on('error', fail)
      .on('close', fail);
  }

  static async open(url: URL): Promise<HttpConnection> {
    const socket = connect({ host: url.hostname, port: Number(url.port) });
    await new Promise((resolve, reject) => socket.once('connect', resolve).once('error', reject));
    return new HttpConnection(socket);
  }

  /**
   * Resolves when the whole response has arrived.
   *
   * @throws Error unless the status is 200.
   */
  async exchange(request: Buffer): Promise<void> {
    this.#socket.write(request);
    for (;;) {
      await this.#more();
      const head = this.#received.indexOf('\r\n\r\n');
      if (head < 0) continue;
      const length = Number(LENGTH.exec(this.#received.slice(0, head))?.[1]);
      if (this.#received.length < head + 4 + length) continue;
      const response = this.#received;
      this.#received = '';
      if (!response.startsWith('HTTP/1.1 200')) throw new Error(response.slice(0, 500));
      return;
    }
  }

  /**
   * Sends one part of a streamed request, and resolves when the response line for that part arrives.
   *
   * @throws Error unless the line reports a success.
   */
  async exchangePart(part: Buffer): Promise<void> {
    this.#socket.write(part);
    do await this.#more();
    while (!this.#received.includes('}\r\n'));
    const response = this.#received;
    this.#received = '';
    if (!response.includes(OK_LINE)) throw new Error(response.slice(0, 500));
  }

  close(): void {
    this.#onReceived = () => {};
    this.#socket.destroy();
  }

  #more(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#onReceived = (error) => (error === undefined ? resolve() : reject(error));
    });
  }
}
