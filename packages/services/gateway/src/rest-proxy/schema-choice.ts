/**
 * Finds the schema with which a key or value is written.
 */

import { KafkaError } from '@skarab/base';
import { type RegisteredSchema, RegistryError, type SchemaDefinition, type SchemaRegistry } from '@skarab/serde';
import { RestError } from '../requests/rest-error.ts';
import type { WritePermission } from '../requests/write-permission.ts';

/** How a request names its schema. Without an ID, a definition or a version, the subject's latest version is used. */
export interface SchemaChoice {
  readonly id?: number | undefined;
  readonly definition?: SchemaDefinition | undefined;
  readonly version?: number | undefined;
  /** Returns the subject. It may call `recordName` to get the name of the schema's top-level type. */
  readonly subjectOf: (recordName: () => Promise<string>) => string | Promise<string>;
}

export interface ChosenSchema {
  readonly schema: RegisteredSchema;
  readonly subject: string;
}

/**
 * Fetches or registers the chosen schema. A schema given by ID must be registered under the subject.
 *
 * @throws RestError 400, 40301, 42205, 42207.
 * @throws RegistryError if the registry does not respond.
 */
export async function findSchema(
  schemas: SchemaRegistry,
  choice: SchemaChoice,
  permission: WritePermission,
): Promise<ChosenSchema> {
  const { id, definition, version, subjectOf } = choice;
  await permission.checkTopic();

  // The subject selects the schema context in which the ID is looked up. With a record name strategy, the real subject
  // depends on the schema, which is not known yet. So this first guess uses an empty record name.
  const likelySubject = id === undefined ? '' : await subjectOf(async () => '');
  const byId =
    id === undefined
      ? undefined
      : await schemas.schema(id, likelySubject || undefined).catch(failed(`fetching schema by id. schemaId = ${id}`));
  const subject = await subjectOf(() => recordNameOf(schemas, byId ?? definition));
  await permission.checkSubject(subject, byId === undefined ? definition?.schema : undefined);
  if (byId !== undefined) {
    const found = await schemas.lookUp(subject, byId).catch(failed(`fetching schema version. subject = ${subject}`));
    return { subject, schema: { ...byId, version: found.version } };
  }

  if (definition !== undefined)
    return {
      subject,
      schema: await schemas.register(subject, definition).catch(failed(`registering schema. subject = ${subject}`)),
    };

  if (version === undefined)
    return {
      subject,
      schema: await schemas.latest(subject).catch(failed(`fetching latest schema version. subject = ${subject}`)),
    };

  const schema = await schemas.version(subject, version).catch((error: unknown) => {
    if (!(error instanceof RegistryError) || error.status !== 404) throw error;
    throw new RestError(400, `Bad Request: Schema does not exist for subject: ${subject}, version: ${version}`);
  });
  return { subject, schema };
}

async function recordNameOf(schemas: SchemaRegistry, schema: SchemaDefinition | undefined): Promise<string> {
  const parsed = await (schema && schemas.parse(schema))?.catch((error: Error) => {
    throw error instanceof RegistryError ? error : new RestError(42205, `Invalid schema: ${error.message}`);
  });
  if (parsed?.name != null) return parsed.name;
  throw new RestError(400, 'Bad Request: this subject_name_strategy needs schema_id or schema, with a name');
}

function failed(work: string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof KafkaError) || error.retriable) throw error;
    if (error.code === 'INVALID_SCHEMA') throw new RestError(42205, `Invalid schema: ${error.message}`);
    throw new RestError(42207, `Error serializing message. Error when ${work}: ${error.message}`);
  };
}
