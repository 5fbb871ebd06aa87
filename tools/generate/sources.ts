/**
 * Reads the message schemas from Kafka's jars.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { KAFKA_VERSION } from '@skarab/base';
import { assignTypeNames, type Message, parseSchema } from './schema.ts';
import { readZip } from './zip.ts';

/** Jars that contain schemas, and the expected number of schemas. */
const SCHEMA_JARS = {
  'kafka-clients': 203,
  'kafka-metadata': 27,
  'kafka-group-coordinator': 44,
  'kafka-share-coordinator': 4,
  'kafka-transaction-coordinator': 2,
  'kafka-raft': 1,
  'kafka-storage': 5,
} as const;

export type SchemaSource = keyof typeof SCHEMA_JARS;

/** Reads and parses all schemas, and assigns the names of their structs. */
export function loadSchemas(libs: string): Map<SchemaSource, Message[]> {
  const sources = new Map<SchemaSource, Message[]>();
  for (const [artifact, expected] of Object.entries(SCHEMA_JARS)) {
    const jar = join(libs, `${artifact}-${KAFKA_VERSION}.jar`);
    if (!existsSync(jar)) throw new Error(`${jar} is missing`);
    const entries = readZip(jar, (name) => /^(common\/)?(message|metadata)\/[^/]+\.json$/.test(name));
    if (entries.size !== expected) throw new Error(`${jar}: ${entries.size} schemas, expected ${expected}`);
    const messages = [...entries].map(([name, text]) => parseSchema(text, name));
    sources.set(
      artifact as SchemaSource,
      messages.sort((a, b) => (a.name < b.name ? -1 : 1)),
    );
  }
  assignTypeNames([...sources.values()].flat());
  return sources;
}
