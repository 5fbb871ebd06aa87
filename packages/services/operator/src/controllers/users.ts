/** The KafkaUser controller: manages the user's Secret, and the user's SCRAM credential, ACLs and quotas in Kafka. */
import type { AclBinding, Admin } from '@skarab/client';
import { KAFKA } from '../core/cluster/resources.ts';
import { InvalidResourceError, READY } from '../core/conditions.ts';
import { CONFIG_MAP, SECRET } from '../core/kinds.ts';
import { annotationOf, labelOf } from '../core/objects.ts';
import { APPLIED_TO, belongsTo, CLUSTER_LABEL, checkOwner } from '../core/ownership.ts';
import { secretText } from '../core/secrets.ts';
import { aclSteps, buildAclBindings, toKafkaQuotas } from '../core/user/acls.ts';
import { checkPrivileges } from '../core/user/privilege-checks.ts';
import { USER, USER_FIELDS, type UserResource, usernameOf } from '../core/user/resource.ts';
import type { Controller, ReconcileContext, ReconcileResult } from '../host/controller.ts';
import { Finalizer, requireCluster } from './child-resources.ts';
import {
  grantListOf,
  hasAcls,
  recordGrant,
  revokeUnclaimed,
  setPassword,
  setQuotas,
  usersToCheck,
} from './user-grants.ts';
import { writeUserSecret } from './user-secret.ts';

const FINALIZER = new Finalizer(USER, 'skarab.io/user-operator');
/**
 * A reconciliation that has changed ACLs or quotas is repeated after this delay, because it may have read them from a
 * broker with stale metadata.
 */
const RECHECK_MS = 2000;

export const userController: Controller<UserResource> = {
  kind: USER,
  fieldSupport: USER_FIELDS,
  parent: KAFKA,
  owns: [SECRET, CONFIG_MAP],
  watches: [
    {
      kind: SECRET,
      names({ metadata: { name, namespace } }, objects) {
        if (!name.endsWith('-clients-ca-state')) return [];
        const users = objects
          .list(USER, namespace)
          .filter((user) => name === `${labelOf(user, CLUSTER_LABEL)}-clients-ca-state`);
        return users.map(({ metadata }) => metadata.name);
      },
    },
    { kind: CONFIG_MAP, names: usersToCheck },
    { kind: KAFKA, names: usersToCheck },
  ],
  // A former cluster loses the user even while the new one fails, and the reverse.
  reconcile: (resource, context) =>
    reconcile(resource, context).finally(() => revokeUnclaimed(resource.metadata.name, context)),
  sweep: revokeUnclaimed,
  async maintain(resource, context) {
    await revokeUnclaimed(resource.metadata.name, context);
    await FINALIZER.dropIfOrphan(KAFKA, resource, context);
  },
  async finalize(resource, context) {
    // The cluster's list of principals may have been deleted just before the user.
    const kafka = context.objects.get(KAFKA, context.namespace, annotationOf(resource, APPLIED_TO) ?? '');
    const username = resource.status?.username;
    if (
      kafka !== undefined &&
      !kafka.metadata.deletionTimestamp &&
      username !== undefined &&
      !grantListOf(kafka, context.objects)
    )
      await recordGrant(kafka, { username, hasAcls: false }, context);
    await revokeUnclaimed(resource.metadata.name, context);
    await FINALIZER.set(resource, false, context);
    return undefined;
  },
};

async function reconcile(resource: UserResource, context: ReconcileContext): Promise<ReconcileResult> {
  const { kafka, connection } = await requireCluster(resource, context);
  const { admin } = connection;
  const { authentication, authorization, quotas } = resource.spec ?? {};
  const { name, uid } = resource.metadata;
  const username = usernameOf(resource);
  const acls = buildAclBindings(username, authorization?.acls);
  if (acls.length > 0 && !hasAcls(kafka))
    throw new InvalidResourceError(
      `The Kafka ${kafka.metadata.name} checks no ACLs. Give it an authorization of the type simple, or remove the user's.`,
    );

  checkPrivileges(name, username, acls, kafka);
  const hasSecret = authentication !== undefined && authentication.type !== 'tls-external';
  const existing = await context.objects.fetch(SECRET, context.namespace, name);
  if (hasSecret && existing !== undefined) checkOwner(existing, resource);
  await recordGrant(kafka, { username, hasAcls: acls.length > 0 }, context);
  await FINALIZER.set(resource, true, context);

  const secret = hasSecret
    ? await writeUserSecret(resource, existing, kafka, connection.ca('clients').current, context)
    : undefined;
  if (!hasSecret && existing !== undefined && belongsTo(existing, resource))
    await context.objects.delete(SECRET, existing);

  // Set ACLs and quotas before the password, so that they apply from the user's first connection.
  const changes = [
    hasAcls(kafka) && (await setAcls(admin, username, acls)),
    await setQuotas(admin, username, toKafkaQuotas(quotas)),
  ];

  // Set the password in every reconciliation, because Kafka does not reveal the current one. Keep the salt constant,
  // because a new salt would fail the SCRAM authentications in progress, and the controller writes no record for an
  // unchanged credential.
  if (username === name) await setPassword(admin, name, secretText(secret, 'password') ?? null, Buffer.from(uid!));
  return {
    conditions: [READY],
    status: { username, secret: secret && name },
    requeueAfterMs: changes.includes(true) ? RECHECK_MS : undefined,
  };
}

async function setAcls(admin: Admin, username: string, wanted: readonly AclBinding[]): Promise<boolean> {
  const steps = aclSteps(wanted, await admin.describeAcls({ principal: `User:${username}` }));
  for (const { type, acls } of steps) await (type === 'create' ? admin.createAcls(acls) : admin.deleteAcls(acls));
  return steps.length > 0;
}
