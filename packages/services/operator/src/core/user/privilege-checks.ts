/** Checks that prevent privilege escalation through a KafkaUser. */
import type { AclBinding } from '@skarab/client';
import type { KafkaResource } from '../cluster/resources.ts';
import { InvalidResourceError } from '../conditions.ts';
import { type DataObject, isAnnotated, labelOf } from '../objects.ts';
import { CLUSTER_LABEL, ownerOf } from '../ownership.ts';

/**
 * The annotation of a Kafka resource that prevents its KafkaUsers from becoming cluster administrators. Use it if
 * untrusted tenants write the KafkaUsers.
 */
const RESTRICT_USERS = 'skarab.io/restrict-users';
const HARMLESS_ON_CLUSTER = ['DESCRIBE', 'IDEMPOTENT_WRITE'];

/**
 * Checks that a Secret is meant to hold a password. The password is copied into the user's Secret, so without this
 * check a KafkaUser could read any Secret in the namespace.
 *
 * @throws InvalidResourceError
 */
export function checkPasswordSource(source: DataObject, user: string, kafka: KafkaResource): void {
  const { name } = source.metadata;
  const isManaged = ownerOf(source) !== undefined || labelOf(source, 'strimzi.io/kind') !== undefined;
  const { type = 'Opaque' } = source as { type?: string };
  if ((isManaged && name !== user) || !['Opaque', 'kubernetes.io/basic-auth'].includes(type))
    throw new InvalidResourceError(
      `The Secret ${name} has the credentials of something else. Put the password into one of your own.`,
    );
  if (isAnnotated(kafka, RESTRICT_USERS) && labelOf(source, CLUSTER_LABEL) !== kafka.metadata.name)
    throw new InvalidResourceError(
      `To be used as a password, the Secret ${name} needs the label ${CLUSTER_LABEL}=${kafka.metadata.name}.`,
    );
}

/**
 * @throws InvalidResourceError if the Kafka restricts its users, and this user would become a cluster administrator.
 */
export function checkPrivileges(username: string, acls: readonly AclBinding[], kafka: KafkaResource): void {
  if (!isAnnotated(kafka, RESTRICT_USERS)) return;
  if (kafka.spec?.kafka.authorization?.superUsers?.includes(username))
    throw new InvalidResourceError(
      `${username} is a super user, which ${RESTRICT_USERS} forbids. Choose another name.`,
    );
  const isPrivileged = ({ resourceType, operation, permissionType }: AclBinding): boolean =>
    resourceType === 'CLUSTER' && permissionType === 'ALLOW' && !HARMLESS_ON_CLUSTER.includes(operation);
  if (acls.some(isPrivileged))
    throw new InvalidResourceError(
      `${RESTRICT_USERS} allows only Describe and IdempotentWrite on the cluster. Remove the other ACLs.`,
    );
}
