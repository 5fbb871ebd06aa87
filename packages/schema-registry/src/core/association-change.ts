/** Decides on new, changed and deleted associations. */
import { crypto } from '@skarab/base';
import type { Association, Lifecycle } from './association-table.ts';
import { subjectPurges } from './deletion.ts';
import { contextOf } from './qualified-subject.ts';
import type { RegistryRecord } from './registry-record.ts';
import type { RegistryState } from './registry-state.ts';
import { associationExists, invalidAssociation, notPermitted, RestError } from './rest-error.ts';

export type Resource = Pick<Association, 'resourceName' | 'resourceNamespace' | 'resourceId' | 'resourceType'>;

/** What a request says about the association of one type. */
export interface AssociationWish {
  readonly associationType: string;
  readonly subject: string | undefined;
  readonly lifecycle: Lifecycle | undefined;
  readonly frozen: boolean | undefined;
  readonly hasSchema: boolean;
}

/** Returns a new association. With a schema it is strong, and frozen if `isCreate`. Errors: RestError 42212. */
export function newAssociation(resource: Resource, wish: AssociationWish, isCreate: boolean): Association {
  const { associationType, hasSchema } = wish;
  const lifecycle = wish.lifecycle ?? (hasSchema ? 'STRONG' : 'WEAK');
  const frozen = wish.frozen ?? (hasSchema && isCreate);
  const own = ownSubject({ ...resource, associationType });
  const { subject = own } = wish;
  const guid = crypto()
    .hash('sha256', JSON.stringify([resource, associationType, subject]), 'hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');
  const association = { ...resource, associationType, subject, guid, lifecycle, frozen };
  if (lifecycle === 'WEAK') checkWeak(association, hasSchema, wish.subject !== undefined);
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

/** Only the lifecycle can change. Errors: RestError 42212. */
export function changedAssociation(old: Association, wish: AssociationWish): Association {
  const { subject = old.subject, lifecycle = old.lifecycle, frozen = old.frozen, hasSchema } = wish;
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

/** Errors: RestError 40904 or 40905 if a strong association would share its subject. `old` is the one that it replaces. */
export function checkOwnership(state: RegistryState, { subject, lifecycle }: Association, old?: Association): void {
  const others = state.associations.with('subject', subject).filter((other) => other !== old);
  if (lifecycle === 'STRONG' && others.length > 0) throw associationExists(subject);
  if (others.some((other) => other.lifecycle === 'STRONG'))
    throw new RestError(40905, `A strong association already exists for subject '${subject}'`);
}

/** Errors: RestError 42205. */
export function checkChangeable(state: RegistryState, { subject }: Association): void {
  if (state.mode(subject).startsWith('READONLY'))
    throw notPermitted(`Subject ${subject} in context ${contextOf(subject)} is in read-only mode`);
}

/**
 * Returns the records that delete associations. With `isCascading`, the subjects of strong ones are deleted permanently, unless they are being imported.
 * Errors: RestError 40908 for a frozen one without its subject, 40904 or 42206 if a subject is still needed, 42205.
 */
export function deleteAssociations(
  state: RegistryState,
  deleted: readonly Association[],
  isCascading: boolean,
): RegistryRecord[] {
  /** By subject, its last association. */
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

/** The subject of an association that names none. */
function ownSubject(of: Resource & Pick<Association, 'associationType'>): string {
  return `:.${of.resourceNamespace}:${of.resourceName}-${of.associationType}`;
}

function checkWeak(association: Association, hasSchema: boolean, hasSubject: boolean): void {
  const { subject, frozen } = association;
  if (hasSchema) throw invalidAssociation('lifecycle', 'cannot be WEAK when schema is provided');
  if (frozen) throw invalidAssociation('frozen', 'association with lifecycle of WEAK cannot be frozen');
  if (!hasSubject) throw invalidAssociation('subject', 'must be provided for WEAK associations');
  if (subject === ownSubject(association))
    throw invalidAssociation('subject', `WEAK associations cannot use subject '${subject}'`);
}
