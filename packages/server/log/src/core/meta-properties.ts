/**
 * `meta.properties`: the cluster and node that a log directory belongs to.
 *
 * It is a Java properties file. Comments and the order of lines are ignored. Version 1 requires the node ID and the
 * cluster ID.
 * Source: org.apache.kafka.metadata.properties.MetaProperties, java.util.Properties.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError, isUuid, KafkaError, UnknownFormatError, type Uuid } from '@skarab/base';
import { formatProperties, parseProperties } from '@skarab/config';

export interface MetaProperties {
  readonly version: number;
  readonly clusterId: string | null;
  readonly nodeId: number | null;
  readonly directoryId: Uuid | null;
}

/** Encodes `meta.properties`; `writtenAt` appears in a comment, as in files written by Java. */
export function encodeMetaProperties(properties: MetaProperties, writtenAt: string): Uint8Array {
  const { version, clusterId, nodeId, directoryId } = properties;
  // The properties are written in the iteration order of Java's hash table.
  const values = new Map<string, string>();
  if (nodeId !== null) values.set(`${version === 0 ? 'broker' : 'node'}.id`, String(nodeId));
  if (directoryId !== null) values.set('directory.id', directoryId);
  values.set('version', String(version));
  if (clusterId !== null) values.set('cluster.id', clusterId);
  return Buffer.from(`#\n#${writtenAt}\n${formatProperties(values)}`);
}

/**
 * Decodes `meta.properties`.
 *
 * @throws CorruptDataError for a missing or invalid property.
 */
export function decodeMetaProperties(bytes: Uint8Array, file: string): MetaProperties {
  const fail = (what: string, Failure = CorruptDataError): never => {
    throw new Failure(`Error loading ${file}: ${what}`, { file });
  };

  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('utf8');
  let texts = new Map<string, string>();
  try {
    texts = parseProperties(text);
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    fail(error.message);
  }

  const number = (name: string): number | null => {
    const text = texts.get(name);
    if (text === undefined) return null;
    return /^-?\d+$/.test(text) ? Number(text) : fail(`Unable to read ${name} as a base-10 number.`);
  };

  const version = number('version') ?? 0;
  if (version !== 0 && version !== 1) fail(`Unknown meta.properties version number ${version}`, UnknownFormatError);
  const clusterId = texts.get('cluster.id') ?? null;
  const nodeId = number(version === 0 ? 'broker.id' : 'node.id');
  const directoryId = texts.get('directory.id') ?? null;
  if (directoryId !== null && !isUuid(directoryId)) fail('Unable to read directory.id as a Uuid');
  if (version === 1 && clusterId === null) fail('cluster.id was not found.');
  if (version === 1 && nodeId === null) fail('node.id was not found.');
  return { version, clusterId, nodeId, directoryId };
}
