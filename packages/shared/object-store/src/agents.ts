/**
 * HTTP agents whose connections read into a reusable buffer. Otherwise each read allocates a new one, and a fast
 * download creates a lot of garbage.
 */
import { Buffer } from 'node:buffer';
import type { Agent } from 'node:http';
import type { AgentOptions } from 'node:https';
import type { LookupFunction, Socket } from 'node:net';
import { ConfigError } from '@skarab/base';

const BUFFER_SIZE = 128 << 10;

/** Loads node:http or node:https on first use. With a static import, the bundle would load it at startup. */
const transportOf = (protocol: string): typeof import('node:http') | typeof import('node:https') =>
  protocol === 'https:' ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http');

/**
 * Lets the connections to a host share one pending DNS lookup. A lookup takes a thread of Node's pool and cannot be
 * aborted. Without sharing, the lookups of expired requests would pile up while a name server hangs, and the lookups
 * for other nodes would wait behind them.
 */
function sharedLookup(): LookupFunction {
  const waiting = new Map<string, Parameters<LookupFunction>[2][]>();
  return (host, options, callback) => {
    const key = JSON.stringify([host, options]);
    if (waiting.get(key)?.push(callback) !== undefined) return;
    const callbacks = [callback];
    waiting.set(key, callbacks);
    process.getBuiltinModule('node:dns').lookup(host, options, (...result) => {
      waiting.delete(key);
      for (const notify of callbacks) notify(...result);
    });
  };
}

/** Returns an agent that keeps its connections alive. */
export function newAgent(protocol: string, options: AgentOptions = {}): Agent {
  const agent = new (transportOf(protocol).Agent)({ keepAlive: true, lookup: sharedLookup(), ...options });
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (connection, callback) => {
    const buffer = Buffer.allocUnsafeSlow(BUFFER_SIZE);
    // Node's HTTP parser copies the body, so the buffer can be reused after the event.
    const onread = { buffer, callback: (size: number): void => void socket.emit('data', buffer.subarray(0, size)) };
    const socket = connect({ ...connection, onread } as typeof connection, callback) as Socket;
    return socket;
  };
  return agent;
}

/**
 * Returns an agent that sends every request through an HTTP proxy.
 *
 * @throws ConfigError if this version of Node.js would ignore the proxy.
 */
export function newProxyAgent(protocol: string, proxyUrl: string, options: AgentOptions = {}): Agent {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  if (!(major > 24 || (major === 24 && minor >= 5) || (major === 22 && minor >= 21)))
    throw new ConfigError('proxy', null, '', 'A proxy needs Node.js 22.21, 24.5 or later.');
  const proxyEnv = { HTTP_PROXY: proxyUrl, HTTPS_PROXY: proxyUrl };
  return new (transportOf(protocol).Agent)({ keepAlive: true, ...options, proxyEnv } as AgentOptions);
}
