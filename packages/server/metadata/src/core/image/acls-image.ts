/**
 * ACLs by ID; `StandardAuthorizer` interprets them.
 *
 * Source: org.apache.kafka.image.AclsImage, org.apache.kafka.metadata.authorizer.StandardAcl.
 */
import type { Uuid } from '@skarab/base';
import { type AccessControlEntryRecord, newAccessControlEntryRecord } from '@skarab/protocol';
import { PersistentMap } from '../persistent-map.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';

/** An access control entry. The numeric fields use the values of the Kafka protocol. */
export interface StandardAcl {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

/** All ACLs by ID. */
export interface AclsImage {
  readonly acls: PersistentMap<StandardAcl>;
}

export const EMPTY_ACLS: AclsImage = { acls: PersistentMap.empty() };

export function aclFromRecord(record: AccessControlEntryRecord): StandardAcl {
  const { resourceType, resourceName, patternType, principal, host, operation, permissionType } = record;
  return { resourceType, resourceName, patternType, principal, host, operation, permissionType };
}

/** Returns a key that is the same for equal ACLs. */
export function aclKey(acl: StandardAcl): string {
  const { resourceType, resourceName, patternType, principal, host, operation, permissionType } = acl;
  return JSON.stringify([resourceType, patternType, operation, permissionType, resourceName, principal, host]);
}

export function aclRecord(id: Uuid, acl: StandardAcl): MetadataRecord {
  return { type: 'AccessControlEntryRecord', version: 0, data: newAccessControlEntryRecord({ id, ...acl }) };
}

export function* aclRecords(image: AclsImage): Generator<MetadataRecord> {
  for (const [id, acl] of image.acls) yield aclRecord(id, acl);
}
