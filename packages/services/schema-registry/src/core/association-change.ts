/** The rules for creating, changing and deleting associations. */
import { crypto, hexUuid } from '@skarab/base';
import type { Association, Lifecycle } from './association-table.ts';
import { subjectPurges } from './deletion.ts';
import { contextOf } from './qualified-subject.ts';
import type { RegistryRecord } from './registry-record.ts';
import type { RegistryState } from './registry-state.ts';
import { associationExists, invalidAssociation, notPermitted, RestError } from './rest-error.ts';

export type Resource = Pick<Association, 'resourceName' | 'resourceNamespace' | 'resourceId' | 'resourceType'>;

/** The settings that a request gives for one association, which is for either the keys or the values of a topic. */
export interface AssociationSettings {
  readonly associationType: string;
  readonly subject: string | undefined;
  readonly lifecycle: Lifecycle | undefined;
  readonly frozen: boolean | undefined;
  readonly hasSchema: boolean;
}

/**
 * Returns a new association. If the request includes a schema, the association is STRONG by default, and with
 * `isCreate` also frozen.
 *
 * @throws RestError 42212.
 */
export function newAssociation(resource: Resource, requested: AssociationSettings, isCreate: boolean): Association {
  const { associationType, hasSchema } = requested;
  const lifecycle = requested.lifecycle ?? (hasSchema ? 'STRONG' : 'WEAK');
  const frozen = requested.frozen ?? (hasSchema && isCreate);
  const own = defaultSubject({ ...resource, associationType });
  const { subject = own } = requested;
  const guid = hexUuid(crypto().hash('sha256', JSON.stringify([resource, associationType, subject]), 'buffer'));
  const association = { ...resource, associationType, subject, guid, lifecycle, frozen };
  if (lifecycle === 'WEAK') checkWeak(association, hasSchema, requested.subject !== undefined);

  if (hasSchema && frozen !== isCreate) {
    const detail = isCreate
      ? 'cannot be false when schema is provided for create'
      : 'cannot be true when creating via upsert; use create instead';
    throw invalidAssociation('frozen', detail);
  }

  if (frozen && subject !== own) throw invalidAssociation('subject', `frozen associations must use subject '${own}'`);
  if (frozen && !hasSchema)
    throw invalidAssociation('schema', 'schema must be provided when creating a frozen association');
  return association;
}

/**
 * Returns the association after an update, which may change only the lifecycle.
 *
 * @throws RestError 42212.
 */
export function changedAssociation(old: Association, requested: AssociationSettings): Association {
  const { subject = old.subject, lifecycle = old.lifecycle, frozen = old.frozen, hasSchema } = requested;
  if (subject !== old.subject)
    throw invalidAssociation(
      'subject',
      `subject of association cannot be changed from '${old.subject}' to '${subject}'`,
    );
  if (frozen !== old.frozen) throw invalidAssociation('frozen', 'frozen attribute of association cannot be changed');
  const association = { ...old, lifecycle };
  if (lifecycle === 'WEAK') checkWeak({ ...association, frozen: false }, hasSchema, true);
  return association;
}

/**
 * Checks that a strong association does not share its subject. `old` is the association being replaced, which is
 * ignored.
 *
 * @throws RestError 40904 or 40905.
 */
export function checkOwnership(state: RegistryState, { subject, lifecycle }: Association, old?: Association): void {
  const others = state.associations.with('subject', subject).filter((other) => other !== old);
  if (lifecycle === 'STRONG' && others.length > 0) throw associationExists(subject);
  if (others.some((other) => other.lifecycle === 'STRONG'))
    throw new RestError(40905, `A strong association already exists for subject '${subject}'`);
}

/** @throws RestError 42205 if the subject is read-only. */
export function checkChangeable(state: RegistryState, { subject }: Association): void {
  if (state.mode(subject).startsWith('READONLY'))
    throw notPermitted(`Subject ${subject} in context ${contextOf(subject)} is in read-only mode`);
}

/**
 * Returns the records that delete associations. With `isCascading`, they also permanently delete the subjects of strong
 * associations, except in mode IMPORT.
 *
 * @throws RestError 40908 if an association is frozen and `isCascading` is false.
 * @throws RestError 40904 or 42206 if a subject is still in use.
 * @throws RestError 42205 if a subject is read-only.
 */
export function deleteAssociations(
  state: RegistryState,
  deleted: readonly Association[],
  isCascading: boolean,
): RegistryRecord[] {
  /**
   * Maps each subject to delete to its last association in `deleted`. The records that delete the subject come after
   * the record that deletes this association.
   */
  const owners = new Map<string, Association>();
  for (const association of deleted) {
    const { subject, associationType, lifecycle, frozen } = association;
    checkChangeable(state, association);
    if (frozen && !isCascading)
      throw new RestError(40908, `The association of type  '${associationType}' is frozen for subject '${subject}'`);
    if (!isCascading || lifecycle === 'WEAK' || state.mode(subject) === 'IMPORT') continue;
    if (state.associations.with('subject', subject).some((other) => !deleted.includes(other)))
      throw associationExists(subject);
    owners.set(subject, association);
  }

  const purges = subjectPurges(state, [...owners.keys()]);
  return deleted.flatMap((key) => [
    { keytype: 'ASSOC', key, association: undefined } as const,
    ...(owners.get(key.subject) === key ? purges.get(key.subject)! : []),
  ]);
}

/** Returns the default subject, for an association whose request names no subject. */
function defaultSubject(of: Resource & Pick<Association, 'associationType'>): string {
  return `:.${of.resourceNamespace}:${of.resourceName}-${of.associationType}`;
}

function checkWeak(association: Association, hasSchema: boolean, hasSubject: boolean): void {
  const { subject, frozen } = association;
  if (hasSchema) throw invalidAssociation('lifecycle', 'cannot be WEAK when schema is provided');
  if (frozen) throw invalidAssociation('frozen', 'association with lifecycle of WEAK cannot be frozen');
  if (!hasSubject) throw invalidAssociation('subject', 'must be provided for WEAK associations');
  if (subject === defaultSubject(association))
    throw invalidAssociation('subject', `WEAK associations cannot use subject '${subject}'`);
}
