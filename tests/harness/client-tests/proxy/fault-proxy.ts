/**
 * Injects faults between the clients of one test and brokers that cannot inject faults themselves. Other clients of
 * these brokers are not affected.
 *
 * The brokers get the bytes that the clients have sent. The clients get the bytes of the brokers, but with the ports of
 * the proxy.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import type { AnyFaults } from '../any-faults.ts';
import { ErrorResponses } from './error-responses.ts';
import { ProxyConnection, type Target } from './proxy-connection.ts';
import { ProxyOutages } from './proxy-outages.ts';
import { ProxyScript } from './proxy-script.ts';

const HOST = '127.0.0.1';

export class FaultProxy implements AnyFaults, AsyncDisposable {
  readonly faults = new ProxyScript();
  readonly network = new ProxyOutages(() => {
    for (const connection of this.#connections) if (connection.isCut) connection.drop();
  });
  readonly errors: ErrorResponses;
  /** The proxy's listeners, keyed by the port of the broker. */
  readonly #servers = new Map<number, Server>();
  readonly #connections = new Set<ProxyConnection>();

  private constructor(errors: ErrorResponses) {
    this.errors = errors;
  }

  static async start(targets: readonly Target[]): Promise<FaultProxy> {
    const proxy = new FaultProxy(await ErrorResponses.start());
    for (const target of targets) await proxy.#listen(target);
    return proxy;
  }

  /** Returns the port that leads to this port of a broker. */
  portFor(brokerPort: number): number {
    return (this.#servers.get(brokerPort)!.address() as AddressInfo).port;
  }

  /** Replaces the brokers' ports with the proxy's. In all responses that name brokers, the port follows the host. */
  redirect(response: Buffer): void {
    for (const port of this.#servers.keys()) {
      const address = Buffer.from([...Buffer.from(HOST), 0, 0, port >> 8, port & 0xff]);
      for (let at = response.indexOf(address); at >= 0; at = response.indexOf(address, at + 1))
        response.writeInt32BE(this.portFor(port), at + HOST.length);
    }
  }

  dropConnections(): void {
    for (const connection of this.#connections) connection.drop();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const server of this.#servers.values()) server.close();
    this.dropConnections();
    await this.errors.close();
  }

  async #listen(target: Target): Promise<void> {
    const server = createServer({ noDelay: true }, (socket) => {
      const connection = new ProxyConnection(socket, target, this);
      this.#connections.add(connection);
      socket.on('close', () => this.#connections.delete(connection));
    });
    await once(server.listen(0, HOST), 'listening');
    this.#servers.set(target.port, server);
  }
}
