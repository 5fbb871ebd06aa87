/**
 * Preserves the highest ID of a context after its schema is deleted permanently.
 *
 * The next ID is derived from the records in the topic. For example, schema 42 is the newest and is deleted
 * permanently. Once Kafka has compacted the topic, a restarted registry would see 41 as the highest ID, and assign 42
 * again. Consumers would then read old records with the wrong schema.
 *
 * So the ID is stored as that of a soft-deleted placeholder schema. Every registry that reads the topic understands
 * such records and counts their IDs, whereas a new kind of record could stop Confluent's registry.
 */
import { inContext, nameOf } from './qualified-subject.ts';
import type { SchemaRecord } from './registry-record.ts';

/** The subject of the placeholder schemas. Clients cannot register a schema under this name. */
const SUBJECT = '__last_id';

export const isLastId = (subject: string): boolean => nameOf(subject) === SUBJECT;

export function lastIdRecord(context: string, id: number): SchemaRecord {
  const subject = inContext(context, SUBJECT);
  // The placeholder's schema text must differ from every schema in use, and from the placeholders for other IDs.
  const schema = `{"type":"fixed","name":"DeletedSchema","namespace":"skarab","size":${id}}`;
  return { keytype: 'SCHEMA', subject, version: 1, id, schemaType: 'AVRO', references: [], schema, deleted: true };
}
