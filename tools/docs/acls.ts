/** Describes the ACLs that an API needs, from the rules that the tests check against JVM Kafka. */
import type { ResourceType } from '@skarab/security';
import { type AccessRule, type Acl, accessRules, type ListenerKind } from '../api-access/access-rules.ts';

const RESOURCES: Readonly<Record<ResourceType, string>> = {
  TOPIC: 'the topic',
  GROUP: 'the group',
  CLUSTER: 'the cluster',
  TRANSACTIONAL_ID: 'the transactional ID',
  DELEGATION_TOKEN: 'the token',
  USER: 'the owner',
};

/** Returns a string such as `from consumers: READ on the topic; from followers: CLUSTER_ACTION on the cluster`. */
export function describeAcls(apiKey: number, listener: ListenerKind): string {
  const rules = accessRules.filter((rule) => rule.apiKey === apiKey && (rule.on ?? listener) === listener);
  return rules.map(describeRule).join('; ');
}

function describeRule({ needs, when }: AccessRule): string {
  const text = needs.length === 0 ? 'none' : needs.map((acls) => listOf(acls.map(describeAcl))).join(', or ');
  return when === undefined ? text : `${when}: ${text}`;
}

const listOf = (items: readonly string[]): string => new Intl.ListFormat('en').format(items);

function describeAcl(acl: Acl): string {
  const [operation, resource] = acl.split(' ') as [string, ResourceType];
  return `${operation} on ${RESOURCES[resource]}`;
}
