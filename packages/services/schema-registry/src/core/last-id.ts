/**
 * Preserves the highest ID of a context after its schema is deleted permanently. Otherwise a restarted registry would assign the ID again once Kafka has
 * compacted the topic, and consumers would read old records with the wrong schema.
 *
 * The ID is stored as the ID of a soft-deleted placeholder schema, because every registry that reads the topic understands such records and counts their IDs. A
 * new kind of record could stop Confluent's registry.
 */
import { inContext, nameOf } from './qualified-subject.ts';
import type { SchemaRecord } from './registry-record.ts';

/** No schema can be registered under this name. */
const SUBJECT = '__last_id';

export const isLastId = (subject: string): boolean => nameOf(subject) === SUBJECT;

export function lastIdRecord(context: string, id: number): SchemaRecord {
  const subject = inContext(context, SUBJECT);
  // The text must differ from every schema in use, and from the placeholders for other IDs.
  const schema = `{"type":"fixed","name":"DeletedSchema","namespace":"skarab","size":${id}}`;
  return { keytype: 'SCHEMA', subject, version: 1, id, schemaType: 'AVRO', references: [], schema, deleted: true };
}
