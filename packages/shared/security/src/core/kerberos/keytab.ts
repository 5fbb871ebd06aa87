/**
 * Reads keytab files, which hold the keys of services.
 *
 * Layout: the version 0x0502, followed by the entries. Each entry begins with its size, and a negative size marks a
 * deleted entry to skip. Source: MIT Kerberos, "The Kerberos Credential Cache and Keytab File Formats".
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError, StateError } from '@skarab/base';
import type { KerberosKey } from './encryption.ts';
import { formatEncryptionTypes } from './encryption-names.ts';

export interface KeytabEntry {
  /** The principal, such as `kafka/host@REALM`. */
  readonly principal: string;
  readonly version: number;
  readonly key: KerberosKey;
}

const FORMAT = 0x0502;

/** @throws CorruptDataError */
export function parseKeytab(bytes: Uint8Array): KeytabEntry[] {
  const file = Buffer.from(bytes);
  if (file.length < 2 || file.readUInt16BE(0) !== FORMAT) throw new CorruptDataError('not a keytab file');
  const entries: KeytabEntry[] = [];
  for (let position = 2; position + 4 <= file.length; ) {
    const size = file.readInt32BE(position);
    position += 4;
    if (size > 0) entries.push(parseEntry(file.subarray(position, position + size)));
    position += Math.abs(size);
  }
  return entries;
}

/**
 * Returns a principal's newest key of each of the given types, in their order. A type that only an older key version
 * has comes last, because that key has probably been replaced.
 *
 * @throws StateError if the principal has no such key.
 */
export function newestKeys(
  entries: readonly KeytabEntry[],
  principal: string,
  types: readonly number[],
): KerberosKey[] {
  const newestFirst = (a: KeytabEntry, b: KeytabEntry): number => b.version - a.version;
  const own = entries.filter((entry) => entry.principal === principal).sort(newestFirst);
  const newest = types.flatMap((type) => own.find(({ key }) => key.type === type) ?? []).sort(newestFirst);
  if (newest.length > 0) return newest.map(({ key }) => key);
  throw new StateError(
    `the keytab has no key of ${principal} with an AES encryption type that krb5.conf allows (${formatEncryptionTypes(types)}); add such a key, or check default_tkt_enctypes and permitted_enctypes`,
  );
}

function parseEntry(entry: Buffer): KeytabEntry {
  let position = 2;
  const counted = (): Buffer => {
    const start = position + 2;
    position = start + entry.readUInt16BE(position);
    return entry.subarray(start, position);
  };

  const componentCount = entry.readUInt16BE(0);
  const realm = counted().toString();
  const components = Array.from({ length: componentCount }, () => counted().toString());
  position += 8; // name type and time
  const shortVersion = entry.readUInt8(position);
  const type = entry.readUInt16BE(position + 1);
  position += 3;

  const value = counted();
  const longVersion = entry.length >= position + 4 ? entry.readUInt32BE(position) : 0;
  return {
    principal: `${components.join('/')}@${realm}`,
    version: longVersion === 0 ? shortVersion : longVersion,
    key: { type, value },
  };
}
