/** Reads and checks the bodies and query parameters of requests for associations. */
import type { AssociationWish, Resource } from '../association-change.ts';
import { LIFECYCLES, type StoredAssociation } from '../association-table.ts';
import { contextOf, inContext } from '../qualified-subject.ts';
import { invalidAssociation, RestError } from '../rest-error.ts';
import type { ApiCall } from './api-call.ts';
import { booleanIn, lifecycleIn, objectIn, objectsIn, stringIn } from './body-fields.ts';

const MAX_NAME_LENGTH = 256;

export interface RequestedAssociation extends AssociationWish {
  /** A schema to register with the association, in the same form as the body of a registration. */
  readonly schema: object | undefined;
  readonly normalize: boolean;
}

/** Returns the resource in the body. Only a dry run may omit the resource ID, which is then ''. Errors: RestError 400, 42212. */
export function resourceIn(call: ApiCall): Resource {
  const [resourceName, resourceNamespace] = [nameIn(call, 'resourceName'), nameIn(call, 'resourceNamespace')];
  const resourceId = textIn(call, 'resourceId', call.flag('dryRun'));
  const resourceType = stringIn('resourceType', call.fields['resourceType']) || 'topic';
  if (resourceType !== 'topic') throw invalidAssociation('resourceType', "must be 'topic'");
  return { resourceName, resourceNamespace, resourceId, resourceType };
}

/** Returns the associations in the body: one for keys, one for values, or both. Errors: RestError 400, 42212. */
export function associationsIn(call: ApiCall): RequestedAssociation[] {
  const list = objectsIn('associations', call.fields['associations']) ?? [];
  if (list.length === 0) throw invalidAssociation('associations', 'cannot be null or empty');
  const types = new Set<string>();
  const scope = call.parameter('context');
  const context = scope ? contextOf(scope) : call.context;
  return list.map((fields) => {
    const subject = stringIn('subject', fields['subject']);
    if (subject !== undefined && /^$|\p{Cc}/u.test(subject)) throw invalidAssociation('subject', 'must not be empty');
    const associationType = stringIn('associationType', fields['associationType']) || 'value';
    if (associationType !== 'key' && associationType !== 'value')
      throw invalidAssociation('associationType', "must be either 'key' or 'value'");
    if (types.has(associationType))
      throw invalidAssociation('associationType', `Duplicate association type: ${associationType}`);
    types.add(associationType);
    const schema = objectIn('schema', fields['schema']);
    return {
      associationType,
      schema,
      hasSchema: schema !== undefined,
      subject: subject && call.about(inContext(context, subject)).subject,
      lifecycle: lifecycleIn('lifecycle', fields['lifecycle']),
      frozen: booleanIn('frozen', fields['frozen']),
      normalize: booleanIn('normalize', fields['normalize']) ?? false,
    };
  });
}

/** Filters associations by the query parameters `resourceType`, `associationType` and `lifecycle`. Errors: RestError 404 for an unknown lifecycle. */
export function selectedAssociations(call: ApiCall, all: readonly StoredAssociation[]): StoredAssociation[] {
  const [resourceType, lifecycle] = [call.parameter('resourceType'), call.parameter('lifecycle')];
  if (lifecycle && !LIFECYCLES.some((known) => known === lifecycle)) throw new RestError(404, 'HTTP 404 Not Found');
  const types = new Set(call.parameters('associationType'));
  return all.filter(
    (one) =>
      one.resourceType === (resourceType || 'topic') &&
      (!lifecycle || one.lifecycle === lifecycle) &&
      (types.size === 0 || types.has(one.associationType)),
  );
}

function nameIn(call: ApiCall, property: string): string {
  const name = textIn(call, property, false);
  const [illegal] = /[^\p{L}\p{Nd}_-]/u.exec(name) ?? [];
  if (illegal !== undefined) throw invalidAssociation(property, `illegal character '${illegal}'`);
  return name;
}

function textIn(call: ApiCall, property: string, isOptional: boolean): string {
  const text = stringIn(property, call.fields[property]) ?? '';
  if (text === '' && !isOptional) throw invalidAssociation(property, 'cannot be null or empty');
  if (text.length > MAX_NAME_LENGTH) throw invalidAssociation(property, `exceeds max length of ${MAX_NAME_LENGTH}`);
  return text;
}
