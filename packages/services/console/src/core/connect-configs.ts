/**
 * Redacts the records of a Kafka Connect config storage topic, which contain connector secrets. That topic can have any
 * name, so the records are recognized by their key and value.
 */
import type { Buffer } from 'node:buffer';
import { HIDDEN } from '@skarab/config';

/**
 * The connector settings that are known to be safe to show. Without the plugin's definitions, any other setting might
 * be a password.
 */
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

/** Whether a record is one of a status storage topic with a stack trace, which may quote records. */
export const hasConnectTrace = (key: Buffer | null, value: Buffer | null): boolean =>
  key !== null && /^status-(task|connector)-/.test(key.toString('latin1', 0, 17)) && !!value?.includes('"trace":"');

/**
 * Replaces every string in the JSON with `[hidden]`, except the `NEVER_SECRET` settings.
 *
 * @throws SyntaxError
 */
export function redactConnectConfig(text: string): string {
  return JSON.stringify(JSON.parse(text), (name, value: unknown) =>
    typeof value === 'string' && !NEVER_SECRET.test(name) ? HIDDEN : value,
  );
}
