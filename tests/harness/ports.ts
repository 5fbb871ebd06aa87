/**
 * Ports for servers that cannot listen on port 0, because their address must be known in advance or survive a restart.
 *
 * Each process owns blocks of ports. It reserves a block by listening on the block's first port until it exits, so no
 * other test process gets these ports, not even while their server is down. The blocks lie below the ephemeral range,
 * from which the operating system takes the ports of outgoing connections.
 */
import { createServer, type Server } from 'node:net';

const FIRST_PORT = 20_000;
const BLOCK_SIZE = 32;
const BLOCKS = 300;

const ports = reservedPorts();

/** Returns a port that is free and that no other call, in any process, returns while this process lives. */
export async function freePort(): Promise<number> {
  const { value } = await ports.next();
  if (value === undefined) throw new Error(`All ${BLOCKS} blocks of ports from ${FIRST_PORT} on are taken.`);
  return value;
}

/** Returns `count` ports, as {@link freePort} does. */
export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, freePort));
}

async function* reservedPorts(): AsyncGenerator<number, undefined> {
  for (let index = 0; index < BLOCKS; index++) {
    // Processes start at different blocks, so that a block is not reused right after its release.
    const first = FIRST_PORT + ((process.pid + index) % BLOCKS) * BLOCK_SIZE;
    const reservation = await listen(first);
    if (reservation === undefined) continue;
    reservation.unref();

    for (let port = first + 1; port < first + BLOCK_SIZE; port++) {
      // A program that is not a test may use the port.
      const probe = await listen(port);
      if (probe === undefined) continue;
      await new Promise((resolve) => probe.close(resolve));
      yield port;
    }
  }
}

/** Resolves with undefined if the port is in use. */
function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.on('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
