/** Checks that prevent privilege escalation through a KafkaUser. */
import type { AclBinding } from '@skarab/client';
import type { KafkaResource } from '../cluster/resources.ts';
import { InvalidResourceError } from '../conditions.ts';
import { annotationOf, type DataObject, labelOf } from '../objects.ts';
import { CLUSTER_LABEL, ownerOf } from '../ownership.ts';

/** The annotation of a Kafka that turns these restrictions off with the value `false`. */
const RESTRICT_USERS = 'skarab.io/restrict-users';
/** The annotation of a Kafka that lists the KafkaUsers that may be cluster administrators, separated by commas. */
const ADMIN_USERS = 'skarab.io/admin-users';
/** CREATE on the cluster only allows creating topics, which an ACL on topics allows too. */
const HARMLESS_ON_CLUSTER = ['DESCRIBE', 'DESCRIBE_CONFIGS', 'CREATE', 'IDEMPOTENT_WRITE'];

const isRestricted = (kafka: KafkaResource): boolean => annotationOf(kafka, RESTRICT_USERS)?.toLowerCase() !== 'false';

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
  if (isRestricted(kafka) && labelOf(source, CLUSTER_LABEL) !== kafka.metadata.name)
    throw new InvalidResourceError(
      `To be used as a password, the Secret ${name} needs the label ${CLUSTER_LABEL}=${kafka.metadata.name}.`,
    );
}

/**
 * `name` is that of the KafkaUser, and `username` that of its principal.
 *
 * @throws InvalidResourceError if the user would become a cluster administrator without the Kafka's consent.
 */
export function checkPrivileges(
  name: string,
  username: string,
  acls: readonly AclBinding[],
  kafka: KafkaResource,
): void {
  const admins = annotationOf(kafka, ADMIN_USERS)?.split(',') ?? [];
  if (!isRestricted(kafka) || admins.some((admin) => admin.trim() === name)) return;
  const advice = `To allow that, add ${name} to the annotation ${ADMIN_USERS} of the Kafka ${kafka.metadata.name}.`;
  if (kafka.spec?.kafka.authorization?.superUsers?.some((one) => one.trim() === username))
    throw new InvalidResourceError(`${username} is a super user. ${advice}`, 'Forbidden');

  const privileged = acls.find(
    ({ resourceType, operation, permissionType }) =>
      resourceType === 'CLUSTER' && permissionType === 'ALLOW' && !HARMLESS_ON_CLUSTER.includes(operation),
  );
  if (privileged !== undefined)
    throw new InvalidResourceError(
      `${privileged.operation} on the cluster makes the user an administrator. ${advice}`,
      'Forbidden',
    );
}
