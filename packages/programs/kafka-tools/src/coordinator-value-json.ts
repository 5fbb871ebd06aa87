/** Formats the value of a coordinator's record as Kafka's tools print it. */
import { recordJson } from '@skarab/protocol/record-json';

/** The states of a transaction, by the number that the log stores. */
const TRANSACTION_STATES = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
];

/** `name` is that of the value's schema. */
export function coordinatorValueJson(name: string, value: object, version: number): string {
  const json = recordJson(name, value, version);
  if (name !== 'TransactionLogValue') return json;
  return json.replace(/(?<="transactionStatus":)-?\d+/, (id) => `"${TRANSACTION_STATES[Number(id)] ?? id}"`);
}
