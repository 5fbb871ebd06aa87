/**
 * Finds the blocks in PEM data. As in Kafka, any text may appear between the blocks. Spaces may replace the line
 * breaks, because PEM data can be the value of a configuration.
 */
import { Buffer } from 'node:buffer';
import type { KeyObject, X509Certificate } from 'node:crypto';
import { crypto } from '@skarab/base';
import { parseCertificate } from './certificate-store.ts';

interface PemBlock {
  /** The block's type, such as `CERTIFICATE`. */
  readonly label: string;
  readonly content: Buffer;
}

const block = /-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \1-----/g;
const parameterLine = /^.*:.*$/gm;

/**
 * Returns the certificates in their order.
 *
 * @throws the errors of node:crypto for invalid ones.
 */
export function certificatesIn(text: string): X509Certificate[] {
  return blocksOf(text).flatMap(({ label, content }) =>
    label.endsWith('CERTIFICATE') ? [parseCertificate(content)] : [],
  );
}

/**
 * Returns the private keys in their order.
 *
 * @throws the errors of node:crypto for invalid keys and wrong passwords.
 */
export function privateKeysIn(text: string, password: string | undefined): KeyObject[] {
  return blocksOf(text).flatMap(({ label, content }) => {
    if (!label.endsWith('PRIVATE KEY')) return [];
    const key = `-----BEGIN ${label}-----\n${content.toString('base64')}\n-----END ${label}-----\n`;
    return [crypto().createPrivateKey(password === undefined ? key : { key, passphrase: password })];
  });
}

function blocksOf(text: string): PemBlock[] {
  return [...text.matchAll(block)].map(([, label = '', body = '']) => ({
    label,
    content: Buffer.from(body.replace(parameterLine, ''), 'base64'),
  }));
}
