/**
 * Checks the network path to a port: the DNS lookup, the TCP connection, and whether the port speaks the expected
 * protocol.
 */
import { Buffer } from 'node:buffer';
import { lookup } from 'node:dns/promises';
import { connect, isIP } from 'node:net';
import type { Address } from '@skarab/connections';
import { type Finding, failed, ok } from './finding.ts';

/** The result of `checkPort`: the findings, and whether a connection could be opened. */
export interface Reachability {
  readonly findings: readonly Finding[];
  readonly isReachable: boolean;
}

type Attempt = { readonly tookMs: number } | { readonly code: string };

/** Looks up the host and opens a connection, without sending anything. */
export async function checkPort({ host, port }: Address, timeoutMs: number): Promise<Reachability> {
  const findings: Finding[] = [];
  if (isIP(host) === 0) {
    try {
      const addresses = await lookup(host, { all: true });
      findings.push(ok('Name', `${host} is ${addresses.map(({ address }) => address).join(', ')}`));
    } catch (error) {
      const code = (error as NodeJS.ErrnoException).code ?? String(error);
      const advice = 'Check the spelling, or add the name to your DNS server or to /etc/hosts.';
      return { findings: [failed('Name', `${host} is unknown (${code})`, advice)], isReachable: false };
    }
  }
  const attempt = await tryConnect({ host, port }, timeoutMs);
  if ('tookMs' in attempt) findings.push(ok('Port', `${port} accepts connections, after ${attempt.tookMs} ms`));
  else findings.push(failed('Port', `${host}:${port} cannot be reached (${attempt.code})`, adviceOf(attempt.code)));
  return { findings, isReachable: 'tookMs' in attempt };
}

function adviceOf(code: string): string {
  if (code === 'ECONNREFUSED') return 'Nothing listens there: check the port, and that the broker is running.';
  if (code === 'timeout') return 'Nothing answers: a firewall or a security group may block the port.';
  return 'Check the network between this machine and the broker.';
}

function tryConnect(address: Address, timeoutMs: number): Promise<Attempt> {
  const startMs = performance.now();
  return new Promise((resolve) => {
    const socket = connect({ ...address, timeout: timeoutMs });
    const end = (attempt: Attempt): void => {
      socket.destroy();
      resolve(attempt);
    };
    socket.on('connect', () => end({ tookMs: Math.round(performance.now() - startMs) }));
    socket.on('timeout', () => end({ code: 'timeout' }));
    socket.on('error', (error: NodeJS.ErrnoException) => end({ code: error.code ?? error.message }));
  });
}

/** The first bytes of a TLS handshake, enough for a server to reject them with an alert. */
const TLS_HELLO = Buffer.from('160301000501000001ff', 'hex');
const TLS_RECORDS: readonly number[] = [0x15, 0x16];

/** Resolves with true if the port answers the beginning of a TLS handshake with a TLS record. */
export function speaksTls(address: Address, timeoutMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ ...address, timeout: timeoutMs });
    const end = (isTls: boolean): void => {
      socket.destroy();
      resolve(isTls);
    };
    socket.on('connect', () => socket.write(TLS_HELLO));
    socket.on('data', (bytes: Buffer) => end(TLS_RECORDS.includes(bytes[0]!)));
    for (const event of ['timeout', 'error', 'close']) socket.on(event, () => end(false));
  });
}
