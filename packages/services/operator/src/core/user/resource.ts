/** The resource KafkaUser. */
import { type FieldSupportMap, oneOf, supported } from '../field-support.ts';
import { STRIMZI_API } from '../kinds.ts';
import { defineKind, type Resource } from '../objects.ts';
import type { MetadataTemplate } from '../templates.ts';

export interface AclRule {
  readonly type?: 'allow' | 'deny';
  readonly resource: {
    readonly type: 'topic' | 'group' | 'cluster' | 'transactionalId';
    readonly name?: string;
    readonly patternType?: 'literal' | 'prefix';
  };
  readonly host?: string;
  readonly operations: readonly string[];
}

export interface UserSpec {
  readonly authentication?: {
    readonly type: 'tls' | 'tls-external' | 'scram-sha-512';
    readonly password?: {
      readonly valueFrom: { readonly secretKeyRef?: { readonly name?: string; readonly key?: string } };
    };
    readonly validityDays?: number;
    readonly renewalDays?: number;
  };
  readonly authorization?: { readonly acls: readonly AclRule[] };
  readonly quotas?: Readonly<Record<string, number>>;
  readonly template?: { readonly secret?: MetadataTemplate };
}

export type UserResource = Resource<UserSpec, { readonly username?: string; readonly secret?: string }>;

export const USER = defineKind<UserResource>(STRIMZI_API, 'KafkaUser');

export const USER_FIELDS: FieldSupportMap = {
  'authentication.type': oneOf('tls,tls-external,scram-sha-512'),
  'authentication.{validityDays,renewalDays}': supported(),
  'authentication.password': supported(
    'The Secret needs the label strimzi.io/cluster. A change to it is noticed within two minutes.',
  ),
  'authorization.type': oneOf('simple', 'ACLs of the user that are not listed are deleted.'),
  'authorization.acls.type': oneOf('allow,deny'),
  'authorization.acls.operations': oneOf(
    'Read,Write,Create,Delete,Alter,Describe,ClusterAction,AlterConfigs,DescribeConfigs,IdempotentWrite,All',
  ),
  'authorization.acls.resource.type': oneOf('topic,group,cluster,transactionalId'),
  'authorization.acls.resource.patternType': oneOf('literal,prefix'),
  'authorization.acls.{host,resource.name}': supported(),
  'quotas.{producerByteRate,consumerByteRate,requestPercentage,controllerMutationRate}': supported(),
  'template.secret': supported(),
};

/** Returns the name of the principal, without `User:`. */
export function usernameOf({ spec, metadata }: UserResource): string {
  return spec?.authentication?.type.startsWith('tls') ? `CN=${metadata.name}` : metadata.name;
}
