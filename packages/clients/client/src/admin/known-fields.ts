/**
 * Lists the valid option names of the admin calls that change a cluster. Without a check, a misspelled optional field
 * in plain JavaScript would silently take its default. For example, a misspelled filter would delete all ACLs, and a
 * call with a misspelled `validateOnly` would change the cluster.
 */
import { checkNames } from '../settings/option-names.ts';

interface Fields {
  readonly items?: readonly string[];
  readonly options?: readonly string[];
}

const ACL = ['resourceType', 'resourceName', 'patternType', 'principal', 'host', 'operation', 'permissionType'];
const TOPIC = ['name', 'partitions', 'replicationFactor', 'assignment', 'configs'];
const TRIAL = ['validateOnly'];
const TRIAL_WITH_QUOTA = [...TRIAL, 'retryOnQuotaViolation'];

const FIELDS = {
  createTopics: { items: TOPIC, options: TRIAL_WITH_QUOTA },
  ensureTopic: { items: TOPIC },
  createPartitions: { items: ['topic', 'total', 'assignment'], options: TRIAL_WITH_QUOTA },
  deleteTopics: { options: ['retryOnQuotaViolation'] },
  alterConfigs: { items: ['type', 'name', 'set', 'delete', 'append', 'subtract'], options: TRIAL },
  removeGroupMembers: { options: ['instanceIds', 'reason'] },
  createAcls: { items: ACL },
  deleteAcls: { items: ACL },
  createDelegationToken: { options: ['owner', 'renewers', 'maxLifetimeMs'] },
  changeDelegationToken: { options: ['periodMs'] },
  alterQuotas: { items: ['entity', 'quotas'], options: TRIAL },
  alterPartitionReassignments: { options: ['allowReplicationFactorChange'] },
  updateFeatures: { items: ['name', 'level', 'type'], options: TRIAL },
} as const;

/** @throws ConfigError if a field is unknown. The message suggests the most similar valid field. */
export function checkFields(call: keyof typeof FIELDS, options: object, items: object = []): void {
  const known: Fields = FIELDS[call];
  checkNames([...(known.options ?? []), 'timeoutMs', 'signal'], options);
  for (const item of [items].flat()) checkNames(known.items ?? [], item);
}
