/** Reads and checks the bodies and query parameters of requests for associations. */
import { ANY_OBJECT, describedAs, maybe, tolerantObject } from '@skarab/http/api';
import * as v from 'valibot';
import type { AssociationSettings, Resource } from '../association-change.ts';
import { LIFECYCLES, type StoredAssociation } from '../association-table.ts';
import { contextOf, inContext } from '../qualified-subject.ts';
import { invalidAssociation } from '../rest-error.ts';
import type { ApiCall } from './api-call.ts';
import { BOOLEAN, REGISTRATION, STRING } from './bodies.ts';

const MAX_NAME_LENGTH = 256;

const ASSOCIATION = tolerantObject({
  subject: STRING,
  associationType: STRING,
  // The schema is validated later, after the caller has been authorized for its subject.
  schema: maybe(describedAs(REGISTRATION, ANY_OBJECT)),
  lifecycle: maybe(v.picklist(LIFECYCLES)),
  frozen: BOOLEAN,
  normalize: BOOLEAN,
});
export const ASSOCIATIONS = tolerantObject({
  resourceName: STRING,
  resourceNamespace: STRING,
  resourceId: STRING,
  resourceType: STRING,
  associations: maybe(
    v.message(
      v.array(ASSOCIATION),
      'must be a list of objects, whose lifecycle is WEAK or STRONG and whose fields have the right types',
    ),
  ),
});
export type AssociationCall = ApiCall<v.InferOutput<typeof ASSOCIATIONS>>;

export interface RequestedAssociation extends AssociationSettings {
  /** A schema to register with the association, in the same form as the body of a registration. */
  readonly schema: object | undefined;
  readonly normalize: boolean;
}

/**
 * Returns the resource in the body. Only a dry run may omit the resource ID, which is then ''.
 *
 * @throws RestError 400, 42212.
 */
export function parseResource(call: AssociationCall): Resource {
  const resourceName = nameIn(call, 'resourceName');
  const resourceNamespace = nameIn(call, 'resourceNamespace');
  const resourceId = textIn(call, 'resourceId', call.query.dryRun);
  const resourceType = call.body.resourceType || 'topic';
  if (resourceType !== 'topic') throw invalidAssociation('resourceType', "must be 'topic'");
  return { resourceName, resourceNamespace, resourceId, resourceType };
}

/**
 * Returns the associations in the body: one for keys, one for values, or both.
 *
 * @throws RestError 400, 42212.
 */
export function parseAssociations(call: AssociationCall): RequestedAssociation[] {
  const list = call.body.associations ?? [];
  if (list.length === 0) throw invalidAssociation('associations', 'cannot be null or empty');

  const types = new Set<string>();
  const scope = call.query.context;
  const context = scope ? contextOf(scope) : call.context;

  return list.map(({ subject, schema, lifecycle, frozen, normalize = false, ...fields }) => {
    if (subject !== undefined && /^$|\p{Cc}/u.test(subject)) throw invalidAssociation('subject', 'must not be empty');
    const associationType = fields.associationType || 'value';
    if (associationType !== 'key' && associationType !== 'value')
      throw invalidAssociation('associationType', "must be either 'key' or 'value'");
    if (types.has(associationType))
      throw invalidAssociation('associationType', `Duplicate association type: ${associationType}`);
    types.add(associationType);
    return {
      associationType,
      schema,
      hasSchema: schema !== undefined,
      subject: subject && call.about(inContext(context, subject)).subject,
      lifecycle,
      frozen,
      normalize,
    };
  });
}

/** Filters associations by the query parameters `resourceType`, `associationType` and `lifecycle`. */
export function selectedAssociations(call: ApiCall, all: readonly StoredAssociation[]): StoredAssociation[] {
  const { resourceType, lifecycle } = call.query;
  const types = new Set(call.query.associationType);
  return all.filter(
    (one) =>
      one.resourceType === (resourceType || 'topic') &&
      (!lifecycle || one.lifecycle === lifecycle) &&
      (types.size === 0 || types.has(one.associationType)),
  );
}

function nameIn(call: AssociationCall, property: 'resourceName' | 'resourceNamespace'): string {
  const name = textIn(call, property, false);
  const [illegal] = /[^\p{L}\p{Nd}_-]/u.exec(name) ?? [];
  if (illegal !== undefined) throw invalidAssociation(property, `illegal character '${illegal}'`);
  return name;
}

function textIn(call: AssociationCall, property: keyof Resource, isOptional: boolean): string {
  const text = call.body[property] ?? '';
  if (text === '' && !isOptional) throw invalidAssociation(property, 'cannot be null or empty');
  if (text.length > MAX_NAME_LENGTH) throw invalidAssociation(property, `exceeds max length of ${MAX_NAME_LENGTH}`);
  return text;
}
