/**
 * The corpus: encoded messages, one per line as `Name version hex`, in `test/testdata/corpus.txt`.
 *
 * It has all schemas in their lowest, first flexible and highest version, with random, non-empty values for all fields.
 * Kafka's own codecs have read and written each line (see write-corpus.ts).
 */
import { Buffer } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as generated from '../../src/generated/index.ts';
import type { Reader } from '../../src/wire/reader.ts';
import type { Writer } from '../../src/wire/writer.ts';

export const CORPUS_FILE = join(dirname(fileURLToPath(import.meta.url)), '../testdata/corpus.txt');

/** The codec functions of one message. */
export interface NamedCodec {
  decode(reader: Reader, version: number): object;
  encode(writer: Writer, message: object, version: number): void;
  size(message: object, version: number): number;
}

export interface Sample {
  readonly name: string;
  readonly version: number;
  readonly bytes: Buffer;
  readonly codec: NamedCodec;
}

/** Returns the codec of a message by its name. */
function codecNamed(name: string): NamedCodec {
  const exported = generated as unknown as Record<string, unknown>;
  return {
    decode: exported[`decode${name}`] as NamedCodec['decode'],
    encode: exported[`encode${name}`] as NamedCodec['encode'],
    size: exported[`size${name}`] as NamedCodec['size'],
  };
}

export function readCorpus(): Sample[] {
  const lines = readFileSync(CORPUS_FILE, 'utf8').trim().split('\n');
  return lines.map((line) => {
    const [name, version, hex] = line.split(' ') as [string, string, string];
    return { name, version: Number(version), bytes: Buffer.from(hex, 'hex'), codec: codecNamed(name) };
  });
}
