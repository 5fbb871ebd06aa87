/**
 * The snapshot of Kafka's configuration definitions, which java/DumpConfigs.java prints.
 *
 * It is stored in the repository, so that the generator needs no JVM. `--refresh` updates it, and a test compares it
 * with JVM Kafka.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { KafkaJvm } from '../../../tests/harness/kafka-jvm/jvm.ts';

/** A validator's Java class, its description of the valid values, and its fields. */
export interface ValidatorSnapshot {
  readonly class: string;
  readonly text: string;
  readonly fields: {
    readonly min?: string | null;
    readonly max?: string | null;
    readonly validStrings?: readonly string[];
    readonly validString?: ValidatorSnapshot;
    readonly isEmptyAllowed?: boolean;
    readonly isNullAllowed?: boolean;
  };
}

export interface KeySnapshot {
  readonly name: string;
  readonly type: string;
  readonly hasDefault: boolean;
  readonly default: string | null;
  readonly validator: ValidatorSnapshot | null;
  readonly importance: string;
  readonly internal: boolean;
}

/** A broker configuration that is the default of another one; `ofOne` is the value 1 converted to the other's unit. */
export interface SynonymSnapshot {
  readonly name: string;
  readonly ofOne: string;
}

/** Definitions are in Kafka's order. */
export interface ConfigSnapshot {
  readonly topic: readonly KeySnapshot[];
  readonly broker: readonly KeySnapshot[];
  readonly brokerQuota: readonly KeySnapshot[];
  readonly group: readonly KeySnapshot[];
  readonly clientMetrics: readonly KeySnapshot[];
  readonly clientQuota: readonly KeySnapshot[];
  readonly ipQuota: readonly KeySnapshot[];
  readonly topicSynonyms: Readonly<Record<string, readonly SynonymSnapshot[]>>;
  readonly groupSynonyms: Readonly<Record<string, string | null>>;
  readonly brokerSynonyms: Readonly<Record<string, readonly string[]>>;
  readonly updateModes: Readonly<Record<string, string>>;
  readonly dynamicSecurityConfigs: readonly string[];
  readonly perBrokerConfigs: readonly string[];
  readonly clusterLevelListenerConfigs: readonly string[];
  readonly listenerMechanismConfigs: readonly string[];
}

const java = fileURLToPath(new URL('java/DumpConfigs.java', import.meta.url));

export const snapshotFile: string = fileURLToPath(new URL('generated/kafka-configs.json', import.meta.url));

/** Reads the snapshot in the repository. */
export function readSnapshot(): ConfigSnapshot {
  return JSON.parse(readFileSync(snapshotFile, 'utf8')) as ConfigSnapshot;
}

/** Creates the text of a new snapshot with Kafka's classes, one definition per line. */
export async function takeSnapshot(jvm: KafkaJvm): Promise<string> {
  const classes = await jvm.compile(java);
  const { code, stdout, stderr } = await jvm.runClass('DumpConfigs', [], { classes });
  if (code !== 0) throw new Error(`DumpConfigs failed: ${stderr}`);
  const parts = Object.entries(JSON.parse(stdout) as Record<string, unknown>);
  return `{\n${parts.map(([name, part]) => `${JSON.stringify(name)}: ${formatPart(part)}`).join(',\n')}\n}\n`;
}

function formatPart(part: unknown): string {
  if (Array.isArray(part)) return `[\n${part.map((one) => JSON.stringify(one)).join(',\n')}\n]`;
  const entries = Object.entries(part as object);
  return `{\n${entries.map(([name, one]) => `${JSON.stringify(name)}: ${JSON.stringify(one)}`).join(',\n')}\n}`;
}
