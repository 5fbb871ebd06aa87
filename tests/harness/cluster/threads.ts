/**
 * Makes nodes use worker threads on any machine: they pretend to have eight cores, and their brokers use TLS with
 * clients and with each other.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { CertificateAuthority } from '@skarab/network/testing';
import type { NodeProcess } from './node-process.ts';

export const THREADS_ENV = { SKARAB_CORES: '8', SKARAB_OVERWRITE_RELEASED: '1' };

export const ca = new CertificateAuthority('cluster CA');

/** Returns the configuration that secures the listener named PLAINTEXT. */
export function tlsProperties(): Record<string, string> {
  const { key, cert } = ca.issue('node', ['127.0.0.1']);
  const inline = (pem: string): string => pem.replaceAll('\n', ' ');
  return {
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SSL',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': inline(key),
    'ssl.keystore.certificate.chain': inline(cert),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': inline(ca.cert),
  };
}

/**
 * Returns the kinds of thread that run in these nodes, in alphabetical order. A thread starts only when it gets a
 * connection or a batch. Linux only.
 */
export function kindsOfThreads(nodes: readonly NodeProcess[]): string[] {
  const names = nodes.flatMap(({ pid }) =>
    pid === undefined ? [] : readdirSync(`/proc/${pid}/task`).map((task) => nameOf(`/proc/${pid}/task/${task}/comm`)),
  );
  return ['inspector', 'network'].filter((kind) => names.some((name) => name.startsWith(`${kind}-`)));
}

function nameOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    // The thread has just ended.
    return '';
  }
}
