/**
 * Runs cases on the JVM's configuration classes, with one Java process per test.
 */
import { fileURLToPath } from 'node:url';
import type { KafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { minimalProperties } from '../src/testing/minimal-properties.ts';

/** A case for ConfigOracle.java: an operation with its configurations. */
export type OracleCase =
  | { readonly op: 'value'; readonly of: string; readonly name: string; readonly text: string }
  | { readonly op: 'start'; readonly broker: Record<string, string> }
  | {
      readonly op: 'alter';
      readonly broker: Record<string, string>;
      readonly type: number;
      readonly name: string;
      readonly configs: Record<string, string | null>;
      readonly existing?: Record<string, string>;
    }
  | ({ readonly op: 'dynamic'; readonly configs: Record<string, string>; readonly perBroker: boolean } & OracleLayers)
  | ({
      readonly op: 'describe';
      readonly type: number;
      readonly name: string;
      readonly configs?: Record<string, string>;
    } & OracleLayers)
  | { readonly op: 'properties'; readonly text: string };

/** The configuration layers of a broker. */
export interface OracleLayers {
  readonly broker: Record<string, string>;
  readonly clusterConfigs?: Record<string, string>;
  readonly brokerConfigs?: Record<string, string>;
}

/** The result of a case: a value, or an error with its code. */
export type OracleOutcome = { readonly ok: unknown } | { readonly error: string | null; readonly code: number };

/** The minimum properties of a combined node. */
export const minimalBroker: Readonly<Record<string, string>> = Object.fromEntries(minimalProperties());

export const ORACLE_SOURCE = new URL('ConfigOracle.java', import.meta.url);

/** Returns the outcomes of the cases, in order. */
export async function askOracle(jvm: KafkaJvm, cases: readonly OracleCase[]): Promise<OracleOutcome[]> {
  const classes = await jvm.compile(fileURLToPath(ORACLE_SOURCE));
  const { code, stdout, stderr } = await jvm.runClass('ConfigOracle', [], { classes, input: JSON.stringify(cases) });
  if (code !== 0) throw new Error(`ConfigOracle failed: ${stderr}`);
  return JSON.parse(stdout) as OracleOutcome[];
}
