/** The events of the verifiable clients: one JSON object per line, for tests that check what the clients have done. */
import type { Output } from '@skarab/command-line';

export type PrintEvent = (name: string, fields?: Readonly<Record<string, unknown>>) => void;

export function eventPrinter(stdout: Output): PrintEvent {
  return (name, fields) => void stdout.write(`${JSON.stringify({ timestamp: Date.now(), name, ...fields })}\n`);
}
