/** The errors of the REST API, with the statuses, codes and messages that clients of Confluent's registry expect. */
import { KafkaError } from '@skarab/base';
import { contextOf, inContext } from './qualified-subject.ts';

export class RestError extends KafkaError {
  override readonly name = 'RestError';
  /** The HTTP status. */
  readonly status: number;
  /** `error_code` in the body: the status, or the status with two more digits. */
  readonly errorCode: number;

  constructor(errorCode: number, message: string, options: { readonly cause?: unknown } = {}) {
    super('REST', message, options);
    this.errorCode = errorCode;
    this.status = errorCode < 1000 ? errorCode : Math.floor(errorCode / 100);
  }
}

export const subjectNotFound = (subject: string): RestError => new RestError(40401, `Subject '${subject}' not found.`);

export const versionNotFound = (version: number | string): RestError =>
  new RestError(40402, `Version ${version} not found.`);

export const schemaNotFound = (id?: number | string): RestError =>
  new RestError(40403, id === undefined ? 'Schema not found' : `Schema ${id} not found`);

export const subjectSoftDeleted = (subject: string): RestError =>
  new RestError(40404, `Subject '${subject}' was soft deleted.Set permanent=true to delete permanently`);

export const subjectNotSoftDeleted = (subject: string): RestError =>
  new RestError(40405, `Subject '${subject}' was not deleted first before being permanently deleted`);

export const versionSoftDeleted = (subject: string, version: number): RestError =>
  new RestError(
    40406,
    `Subject '${subject}' Version ${version} was soft deleted.Set permanent=true to delete permanently`,
  );

export const versionNotSoftDeleted = (subject: string, version: number): RestError =>
  new RestError(
    40407,
    `Subject '${subject}' Version ${version} was not deleted first before being permanently deleted`,
  );

export const levelNotConfigured = (subject: string): RestError =>
  new RestError(40408, `Subject '${subject}' does not have subject-level compatibility configured`);

export const modeNotConfigured = (subject: string): RestError =>
  new RestError(40409, `Subject '${subject}' does not have subject-level mode configured`);

export const invalidSchema = (details: string): RestError => new RestError(42201, details);

export const unparsableSchema = (schemaType: string, details: string): RestError =>
  invalidSchema(`Invalid schema of type ${schemaType}, details: ${details}`);

export const invalidVersion = (version: string): RestError =>
  new RestError(
    42202,
    `The specified version '${version}' is not a valid version id. Allowed values are between [1, 2^31-1] and the string "latest"`,
  );

export const invalidLevel = (): RestError =>
  new RestError(
    42203,
    'Invalid compatibility level. Valid values are none, backward, forward, full, backward_transitive, forward_transitive, and full_transitive',
  );

export const invalidMode = (
  text = 'Invalid mode. Valid values are READWRITE, READONLY, IMPORT and FORWARD.',
): RestError => new RestError(42204, text);

export const notPermitted = (text: string): RestError => new RestError(42205, text);

/**
 * The error for a change that the subject's mode forbids. `state` completes the message, such as `in read-only mode`.
 * As in Confluent's message, the name of the default context is empty.
 */
export const wrongMode = (subject: string, state: string): RestError =>
  notPermitted(`Subject ${subject || 'null'} in context ${inContext(contextOf(subject), '')} is ${state}`);

export const referenceExists = (subject: string, version: number): RestError =>
  new RestError(
    42206,
    `One or more references exist to the schema {magic=1,keytype=SCHEMA,subject=${subject},version=${version}}.`,
  );

export const idConflict = (id: number, context: string): RestError =>
  notPermitted(`Overwrite new schema with id ${id} in context ${inContext(context, '')} is not permitted.`);

export const contextNotEmpty = (context: string): RestError =>
  new RestError(42211, `The specified context ':${context}:' is not empty.`);

export const invalidSubject = (subject: string): RestError =>
  new RestError(42208, `The specified subject '${subject}' is not a valid.`);

export const associationExists = (subject: string): RestError =>
  new RestError(40904, `An association already exists for subject '${subject}'`);

export const invalidAssociation = (property: string, detail: string): RestError =>
  new RestError(42212, `The association specified an invalid value for property: '${property}', detail: ${detail}`);
