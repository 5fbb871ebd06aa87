/** The names of encryption types in krb5.conf. Source: MIT Kerberos, kdc.conf(5), "Encryption types". */
import { ENCRYPTION_TYPES } from './encryption.ts';

const NAMES: Readonly<Record<number, readonly string[]>> = {
  17: ['aes128-cts-hmac-sha1-96', 'aes128-cts', 'aes128-sha1'],
  18: ['aes256-cts-hmac-sha1-96', 'aes256-cts', 'aes256-sha1'],
  19: ['aes128-cts-hmac-sha256-128', 'aes128-sha2'],
  20: ['aes256-cts-hmac-sha384-192', 'aes256-sha2'],
};

/** Parses a list such as `aes256-cts, rc4-hmac` or `DEFAULT -aes128-cts`. Unsupported types are left out. */
export function parseEncryptionTypes(list: string): number[] {
  const types = new Set<number>();
  for (const [, sign, name = ''] of list.toLowerCase().matchAll(/([+-]?)(\w[\w-]*)/g)) {
    const named = ENCRYPTION_TYPES.filter((type) => ['default', 'aes', `${type}`, ...NAMES[type]!].includes(name));
    for (const type of named) types[sign === '-' ? 'delete' : 'add'](type);
  }
  return [...types];
}

export function formatEncryptionTypes(types: readonly number[]): string {
  return types.map((type) => NAMES[type]?.[0] ?? type).join(', ') || 'none';
}
