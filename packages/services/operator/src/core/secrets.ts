/** The values of Secrets, which Kubernetes keeps in Base64. */
import { Buffer } from 'node:buffer';
import type { DataObject, StringMap } from './objects.ts';

/** Encodes values for the `data` field of a Secret. */
export function secretData(values: Readonly<Record<string, string | Uint8Array>>): StringMap {
  return Object.fromEntries(Object.entries(values).map(([key, value]) => [key, Buffer.from(value).toString('base64')]));
}

export function secretText(secret: DataObject | undefined, key: string): string | undefined {
  const value = secret?.data?.[key];
  return value === undefined ? undefined : Buffer.from(value, 'base64').toString();
}
