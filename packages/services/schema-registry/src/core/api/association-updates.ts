/**
 * Serves the requests that create or change a resource's associations. It also registers any schemas in those requests.
 */

import type { Steps } from '@skarab/base';
import {
  changedAssociation,
  checkChangeable,
  checkOwnership,
  newAssociation,
  type Resource,
} from '../association-change.ts';
import type { Association } from '../association-table.ts';
import { findRegistered, type NewSchema, register } from '../registration.ts';
import type { RegistryDecision } from '../registry-decision.ts';
import type { RegistryRecord } from '../registry-record.ts';
import { invalidAssociation, RestError } from '../rest-error.ts';
import type { RegistryDependencies } from '../schema-lookup.ts';
import type { ApiCall } from './api-call.ts';
import {
  type AssociationCall,
  parseAssociations,
  parseResource,
  type RequestedAssociation,
} from './association-request.ts';
import { REGISTRATION, type Registration } from './bodies.ts';
import { contentView } from './schema-view.ts';
import { checkOperation } from './subject-access.ts';
import { taggedSchemaToRegister } from './tagging.ts';

interface Change {
  readonly association: Association;
  /** Whether the association is new or changed. False if the registry already has an identical one. */
  readonly isNew: boolean;
  readonly schema: NewSchema | undefined;
  readonly normalize: boolean;
}

/**
 * Creates or updates the associations of a resource. With `isCreate`, changing an existing association is an error. The
 * response lists the new and changed associations.
 *
 * @throws RestError
 */
export function* associate(
  dependencies: RegistryDependencies,
  call: AssociationCall,
  isCreate: boolean,
): Steps<RegistryDecision> {
  const resource = parseResource(call);
  if (!isCreate && resource.resourceId !== call.pathPart('resourceId')) {
    const detail = 'Resource ID in the path parameter does not match the resource ID in the request body';
    throw invalidAssociation('resourceId', detail);
  }
  const changes: Change[] = [];
  for (const requested of parseAssociations(call))
    changes.push(yield* changeFor(dependencies, call, resource, requested, isCreate));
  const [first, second] = changes.filter(({ schema }) => schema !== undefined);
  if (second !== undefined && first?.association.subject === second.association.subject)
    throw invalidAssociation('schema', 'cannot be provided twice for one subject');

  const records: RegistryRecord[] = [];
  const associations: object[] = [];
  for (const change of changes) {
    const { subject, associationType, lifecycle, frozen } = change.association;
    const schema = yield* addSchema(dependencies, change, records);
    if (change.isNew) associations.push({ subject, associationType, lifecycle, frozen, schema });
  }
  for (const { association, isNew } of changes)
    if (isNew) records.push({ keytype: 'ASSOC', key: association, association });
  const result = { ...resource, resourceId: resource.resourceId || undefined };
  if (call.query.dryRun) return { records: [], result };
  return { records, result: associations.length === 0 ? result : { ...result, associations } };
}

function* changeFor(
  dependencies: RegistryDependencies,
  call: ApiCall,
  resource: Resource,
  requested: RequestedAssociation,
  isCreate: boolean,
): Steps<Change> {
  const { state } = dependencies;
  const present = state.associations.with('resourceId', resource.resourceId);
  const old = present.find(({ associationType }) => associationType === requested.associationType);
  // Check access first, because the errors of `changedAssociation` reveal the name of the subject.
  if (old !== undefined && !isCreate) checkOperation(call.access, 'Write', old.subject);
  const association =
    old === undefined || isCreate ? newAssociation(resource, requested, isCreate) : changedAssociation(old, requested);
  const { subject, resourceName, associationType, lifecycle, frozen } = association;
  checkOperation(call.access, 'Write', subject);
  // A new association needs Write on the topic's default subject. Otherwise the owner of any subject could make the
  // serializers of any topic use that subject.
  for (const named of old === undefined ? [resource, ...present] : [])
    checkOperation(call.access, 'Write', `${named.resourceName}-${associationType}`);
  checkChangeable(state, association);

  const schema =
    requested.schema && schemaFor(dependencies, call.about(subject, { body: REGISTRATION }, requested.schema));
  const normalize = requested.normalize || state.config(subject).normalize === true;
  const isRegistered =
    schema === undefined || (yield* findRegistered(dependencies, subject, schema, normalize)) !== undefined;
  const isNew = old?.subject !== subject || old.lifecycle !== lifecycle || old.frozen !== frozen;
  if (old !== undefined && isCreate && (isNew || !isRegistered))
    throw new RestError(
      40903,
      `An association of type '${associationType}' already exists for resource '${resourceName}'`,
    );

  if (isNew) {
    const versions = state.versionsOf(subject).filter(({ isDeleted }) => !isDeleted);
    if (schema === undefined && versions.length === 0)
      throw new RestError(40907, `No active (non-deleted) version exists for subject '${subject}'`);
    if (frozen && versions.length > (isRegistered ? 1 : 0))
      throw invalidAssociation(
        'frozen',
        'cannot create a frozen association when schemas already exist in the subject',
      );
    checkOwnership(state, association, old);
  }

  return { association, isNew, schema, normalize };
}

function schemaFor(dependencies: RegistryDependencies, registration: ApiCall<Registration>): NewSchema {
  // The caller needs Read, because the response includes the schema.
  checkOperation(registration.access, 'Read', registration.subject);
  const schema = taggedSchemaToRegister(dependencies, registration);
  if (schema.id !== undefined) throw invalidAssociation('schema', 'cannot be imported with an association');
  return schema;
}

/** Adds the records that register the schema to `records`, and returns the schema as the response shows it. */
function* addSchema(
  dependencies: RegistryDependencies,
  change: Change,
  records: RegistryRecord[],
): Steps<object | undefined> {
  if (change.schema === undefined) return undefined;
  const { subject } = change.association;
  const { records: own, result } = yield* register(dependencies, subject, change.schema, change.normalize, records);
  for (const record of own) records.push(record);
  const { id, version, guid, content } = result;
  return { subject, id, version, guid, ...contentView(content) };
}
