/**
 * Checks that the rebalancer's principal has the ACLs that it needs, and names the missing ones. Kafka's own errors
 * don't say which ACL is missing.
 */
import { KafkaError } from '@skarab/base';
import { describeTopicPages } from '@skarab/client/admin';
import { addedBy, type Move } from '../core/proposal/proposal.ts';
import type { HostContext } from './context.ts';

/** The bit positions in an `authorizedOperations` field. Source: org.apache.kafka.common.acl.AclOperation. */
const BITS = { Alter: 7, DescribeConfigs: 10, AlterConfigs: 11 } as const;
const OPERATIONS = Object.keys(BITS) as (keyof typeof BITS)[];
const DENIED = /^(CLUSTER|TOPIC)_AUTHORIZATION_FAILED$/;

const allows = (operations: number, name: keyof typeof BITS): boolean => (operations & (1 << BITS[name])) !== 0;

/**
 * Checks the ACLs up front, so that an execution does not start work that it cannot finish.
 *
 * @throws KafkaError
 */
export async function checkAcls(context: HostContext, moves: readonly Move[]): Promise<void> {
  const reject = (what: string): never => {
    throw new KafkaError('AUTHORIZATION_FAILED', `The principal lacks ${what}. Nothing was moved.`);
  };
  const cluster = await context.call().describeCluster({ includeAuthorizedOperations: true });
  // The config permissions are only needed to set throttles, and only moves that copy data are throttled.
  const needed = moves.some(({ copies }) => copies.length > 0) ? OPERATIONS : (['Alter'] as const);
  const missing = needed.filter((name) => !allows(cluster.clusterAuthorizedOperations, name));
  if (missing.length > 0) reject(`${missing.join(', ')} on the cluster`);
  const throttled = new Set(moves.filter((move) => addedBy(move).length > 0).map(({ topic }) => topic));
  if (throttled.size === 0) return;
  for await (const { name, topicAuthorizedOperations } of describeTopicPages(context.call, []))
    if (throttled.has(name!) && !allows(topicAuthorizedOperations, 'AlterConfigs'))
      reject(`AlterConfigs on the topic ${name}, which its throttle needs`);
}

/**
 * Returns a `catch` handler that rethrows its error. For an authorization error, the handler adds which ACLs are
 * needed. If `stateTopic` is given, these are the ACLs for that topic. Otherwise, they are the ACLs for reading the
 * cluster.
 */
export function explainMissingAcls(stateTopic?: string): (error: unknown) => never {
  const needs =
    stateTopic === undefined
      ? 'Describe on the cluster, and Describe and DescribeConfigs on all topics'
      : `Create, Read, Write and DescribeConfigs on the topic ${stateTopic}`;
  return (error) => {
    if (!(error instanceof KafkaError) || !DENIED.test(error.code)) throw error;
    throw new KafkaError(error.code, `${error.message} The principal needs ${needs}.`, { cause: error });
  };
}
