/** The KafkaUser controller: manages the user's Secret, and the user's SCRAM credential, ACLs and quotas in Kafka. */
import type { AclBinding, Admin } from '@skarab/client';
import { KAFKA, type KafkaResource } from '../core/cluster/resources.ts';
import { InvalidResourceError, READY } from '../core/conditions.ts';
import { SECRET } from '../core/kinds.ts';
import { labelOf } from '../core/objects.ts';
import { CLUSTER_LABEL, checkOwner, isFromStrimzi, isOwnedBy } from '../core/ownership.ts';
import { secretText } from '../core/secrets.ts';
import { aclSteps, buildAclBindings, toKafkaQuotas } from '../core/user/acls.ts';
import { checkPrivileges } from '../core/user/privilege-checks.ts';
import { USER, USER_FIELDS, type UserResource, usernameOf } from '../core/user/resource.ts';
import type { Controller, ReconcileContext, ReconcileResult } from '../host/controller.ts';
import { Finalizer, ignoring, parentOf, requireCluster } from './child-resources.ts';
import { writeUserSecret } from './user-secret.ts';

const FINALIZER = new Finalizer(USER, 'skarab.io/user-operator');
const mechanism = 'SCRAM-SHA-512';
/**
 * A reconciliation that has changed ACLs or quotas is repeated after this delay, because it may have read them from a
 * broker with stale metadata.
 */
const RECHECK_MS = 2000;

export const userController: Controller<UserResource> = {
  kind: USER,
  fieldSupport: USER_FIELDS,
  parent: KAFKA,
  owns: [SECRET],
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
  ],
  reconcile,
  maintain: (resource, context) => FINALIZER.dropIfOrphan(KAFKA, resource, context),
  async finalize(resource, context) {
    if (!FINALIZER.isOn(resource)) return undefined;
    if (parentOf(KAFKA, resource, context) !== undefined) {
      const { kafka, connection } = await requireCluster(resource, context);
      for (const name of new Set([usernameOf(resource), resource.status?.username]))
        if (name) await revoke(connection.admin, kafka, name);
    }
    await FINALIZER.set(resource, false, context);
    return undefined;
  },
};

function hasAcls({ spec }: KafkaResource): boolean {
  const { type, supportsAdminApi } = spec?.kafka.authorization ?? {};
  return type === 'simple' || supportsAdminApi === true;
}

async function reconcile(resource: UserResource, context: ReconcileContext): Promise<ReconcileResult> {
  const { kafka, connection } = await requireCluster(resource, context);
  const { admin } = connection;
  const { authentication, authorization, quotas } = resource.spec ?? {};
  const [{ name, uid }, username] = [resource.metadata, usernameOf(resource)];
  const acls = buildAclBindings(username, authorization?.acls);
  if (acls.length > 0 && !hasAcls(kafka))
    throw new InvalidResourceError(
      `The Kafka ${kafka.metadata.name} checks no ACLs. Give it an authorization of the type simple, or remove the user's.`,
    );

  checkPrivileges(username, acls, kafka);
  const hasSecret = authentication !== undefined && authentication.type !== 'tls-external';
  const existing = await context.objects.fetch(SECRET, context.namespace, name);
  if (hasSecret && existing !== undefined) checkOwner(existing, resource);
  await FINALIZER.set(resource, true, context);

  const secret = hasSecret
    ? await writeUserSecret(resource, existing, kafka, connection.ca('clients').current, context)
    : undefined;
  if (!hasSecret && existing !== undefined && (isOwnedBy(existing, resource) || isFromStrimzi(existing, resource)))
    await context.objects.delete(SECRET, existing);
  const former = resource.status?.username ?? username;
  if (former !== username) await revoke(admin, kafka, former);

  // Set ACLs and quotas before the password, so that they apply from the user's first connection.
  const changes = [
    hasAcls(kafka) && (await setAcls(admin, username, acls)),
    await setQuotas(admin, username, toKafkaQuotas(quotas)),
  ];

  // Set the password in every reconciliation, because Kafka does not reveal the current one. Keep the salt constant,
  // because a new salt would fail the SCRAM authentications in progress.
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

async function setQuotas(admin: Admin, user: string, quotas: Record<string, number | null>): Promise<boolean> {
  const [existing] = await admin.describeQuotas({ entity: { user }, isStrict: true });
  if (Object.entries(quotas).every(([name, value]) => (existing?.quotas[name] ?? null) === value)) return false;
  await admin.alterQuotas({ entity: { user }, quotas });
  return true;
}

const setPassword = (admin: Admin, user: string, password: string | null, salt?: Uint8Array) =>
  admin.alterScramCredentials({ user, mechanism, password, salt }).catch(ignoring('RESOURCE_NOT_FOUND'));

async function revoke(admin: Admin, kafka: KafkaResource, user: string): Promise<void> {
  await setPassword(admin, user, null);
  if (hasAcls(kafka)) await admin.deleteAcls({ principal: `User:${user}` });
  await admin.alterQuotas({ entity: { user }, quotas: toKafkaQuotas() });
}
