/**
 * Reads tables that exist only in Kafka's code, printed by the Java programs in `java/`.
 */
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { KafkaJvm } from '../../tests/harness/kafka-jvm/jvm.ts';

export interface ErrorRow {
  readonly code: number;
  readonly name: string;
  readonly retriable: boolean;
  readonly staleMetadata: boolean;
  /** Kafka's default message; empty for NONE. */
  readonly message: string;
}

export interface ApiRow {
  readonly key: number;
  /** Name of Kafka's constant, such as 'LIST_OFFSETS'. */
  readonly constant: string;
  readonly clusterAction: boolean;
  readonly forwardable: boolean;
}

const directory = join(dirname(fileURLToPath(import.meta.url)), 'java');

/** Reads the error table. */
export async function readErrors(jvm: KafkaJvm): Promise<ErrorRow[]> {
  const rows = await runJava(jvm, 'PrintErrors');
  return rows.map(([code, name, retriable, staleMetadata, message]) => ({
    code: Number(code),
    name: name ?? '',
    retriable: retriable === 'true',
    staleMetadata: staleMetadata === 'true',
    message: message ?? '',
  }));
}

/** Reads the API table, including removed APIs. */
export async function readApis(jvm: KafkaJvm): Promise<ApiRow[]> {
  const rows = await runJava(jvm, 'PrintApis');
  return rows.map(([key, constant, clusterAction, forwardable]) => ({
    key: Number(key),
    constant: constant ?? '',
    clusterAction: clusterAction === 'true',
    forwardable: forwardable === 'true',
  }));
}

/** Runs a program and splits its output into lines and tab-separated fields. */
async function runJava(jvm: KafkaJvm, name: string): Promise<string[][]> {
  const classes = await jvm.compile(join(directory, `${name}.java`));
  const { code, stdout, stderr } = await jvm.runClass(name, [], { classes });
  if (code !== 0) throw new Error(`${name} failed:\n${stderr}`);
  const lines = stdout.trim().split('\n');
  return lines.map((line) => line.split('\t'));
}
