/**
 * Reads the messages that `skarab dev --seed` produces: one JSON object per line, with topic, value, key, headers,
 * partition and timestamp.
 */
import { KafkaError, messageOf } from '@skarab/base';
import { type NewMessage, toNewMessage, toRecord } from '@skarab/testing/new-message';

export interface SeedMessage {
  readonly topic: string;
  readonly message: NewMessage;
  /** The message's location as `FILE:LINE`, for errors. */
  readonly place: string;
}

/**
 * Returns the messages in the order of their lines. Empty lines are skipped.
 *
 * @throws KafkaError SEED if a line is invalid. The error names the first such line.
 */
export function parseSeedFile(path: string, text: string): SeedMessage[] {
  const lines = text.split('\n').map((line, i) => ({ line: line.trim(), place: `${path}:${i + 1}` }));
  return lines.filter(({ line }) => line !== '').map(({ line, place }) => parseLine(line, place));
}

/** Returns an error that names the line of a message. */
export function seedError(place: string, cause: unknown): KafkaError {
  return new KafkaError('SEED', `${place}: ${messageOf(cause)}`, { cause });
}

function parseLine(line: string, place: string): SeedMessage {
  try {
    const { topic, ...fields } = JSON.parse(line);
    if (typeof topic !== 'string') throw new TypeError('"topic" must be a string');
    const message = toNewMessage(fields);
    toRecord(message, 0);
    return { topic, message, place };
  } catch (error) {
    throw seedError(place, error);
  }
}
