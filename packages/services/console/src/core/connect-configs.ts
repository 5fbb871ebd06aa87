/** Redacts the records in which Kafka Connect stores connectors. Their topic can have any name, so their form decides. */
import type { Buffer } from 'node:buffer';
import { HIDDEN } from '@skarab/config';

/** Without its plugin, any other setting of a connector might be a password. */
export const NEVER_SECRET = /^(name|connector\.class|task\.class|tasks\.max|topics)$/;

const KEY = /^(connector-|task-|session-key$)/;
const VALUE = /^\{.{0,100}"(properties|algorithm|key)":/s;

export function isConnectConfig(key: Buffer | null, value: Buffer | null): boolean {
  if (key === null || value === null || !KEY.test(key.toString('latin1', 0, 12))) return false;
  return (
    VALUE.test(value.toString('latin1', 0, 120)) &&
    /"((connector|task)\.class|creation-timestamp)"/.test(value.toString('latin1'))
  );
}

/** Errors: SyntaxError. */
export function redactConnectConfig(text: string): string {
  return JSON.stringify(JSON.parse(text), (name, value: unknown) =>
    typeof value === 'string' && !NEVER_SECRET.test(name) ? HIDDEN : value,
  );
}
