/**
 * Reads keytab files, which hold the keys of services.
 *
 * Layout: the version 0x0502, followed by the entries. Each entry begins with its size, and a negative size marks a
 * deleted entry to skip. Source: MIT Kerberos, "The Kerberos Credential Cache and Keytab File Formats".
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError, StateError } from '@skarab/base';
import { ENCRYPTION_TYPES, type KerberosKey } from './encryption.ts';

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
 * Returns a principal's key with the highest key version. If several keys have that version, it returns the strongest.
 *
 * @throws StateError if the principal has no key.
 */
export function newestKey(entries: readonly KeytabEntry[], principal: string): KerberosKey {
  const own = entries.filter((entry) => entry.principal === principal);
  const newest = Math.max(...own.map(({ version }) => version));
  const keys = own.filter(({ version }) => version === newest).map(({ key }) => key);
  const key = ENCRYPTION_TYPES.flatMap((type) => keys.filter((one) => one.type === type))[0];
  if (key === undefined) throw new StateError(`the keytab has no key of ${principal}`);
  return key;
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
