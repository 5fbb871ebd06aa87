/**
 * Records in which clusters a KafkaUser has credentials, ACLs or quotas, and revokes those that it no longer claims.
 *
 * The resource itself cannot remember that: its label can change, its finalizer can be removed, and it can be deleted
 * while its Kafka is. So each cluster has a ConfigMap with the principals that the operator has set up in it. Like the
 * PVCs, it outlives the Kafka resource.
 *
 * For example, the user `intern` moves from the cluster `prod` to `test`. `prod-kafka-users` still lists it, so its
 * password is removed from `prod`. Principals that were created by other means are never listed, and never touched.
 */
import { parseVersioned } from '@skarab/base';
import type { Admin } from '@skarab/client';
import { KAFKA, type KafkaResource } from '../core/cluster/resources.ts';
import { CONFIG_MAP } from '../core/kinds.ts';
import { type DataObject, digestOf, isAnnotated, type KubeObject, labelOf } from '../core/objects.ts';
import { belongsTo, CLUSTER_LABEL, checkOwner, withOwnership } from '../core/ownership.ts';
import { toKafkaQuotas } from '../core/user/acls.ts';
import { USER, usernameOf } from '../core/user/resource.ts';
import type { CachedClient } from '../host/cached-client.ts';
import type { ReconcileContext } from '../host/controller.ts';
import { hasStatus } from '../host/kubernetes-api.ts';
import { PAUSE } from '../host/reconciliation.ts';
import { ignoring } from './child-resources.ts';

type Context = Omit<ReconcileContext, 'event'>;

interface Grant {
  readonly username: string;
  readonly hasAcls: boolean;
}

const listNameOf = (cluster: string | undefined): string => `${cluster}-kafka-users`;
const parseGrant = (text: string | undefined): Grant | undefined =>
  text === undefined ? undefined : parseVersioned('user-grants', text, "the operator's list of principals");

export function hasAcls({ spec }: KafkaResource): boolean {
  const { type, supportsAdminApi } = spec?.kafka.authorization ?? {};
  return type === 'simple' || supportsAdminApi === true;
}

export function grantListOf(kafka: KubeObject, objects: CachedClient): DataObject | undefined {
  const list = objects.get(CONFIG_MAP, kafka.metadata.namespace!, listNameOf(kafka.metadata.name));
  return list !== undefined && belongsTo(list, kafka) ? list : undefined;
}

/** Records a principal. Call it before the principal gets anything in Kafka. */
export async function recordGrant(kafka: KafkaResource, grant: Grant, { objects, namespace }: Context): Promise<void> {
  const name = listNameOf(kafka.metadata.name);
  const key = digestOf(grant.username);
  const existing = await objects.fetch(CONFIG_MAP, namespace, name);
  if (existing !== undefined) checkOwner(existing, kafka);
  const known = parseGrant(existing?.data?.[key]);
  const isWatched = labelOf(existing, CLUSTER_LABEL) === kafka.metadata.name;
  if (isWatched && known !== undefined && (known.hasAcls || !grant.hasAcls)) return;

  const data = { [key]: JSON.stringify({ ...grant, hasAcls: grant.hasAcls || known?.hasAcls === true }) };
  const list = withOwnership<DataObject>(
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, ownerReferences: [] }, data },
    kafka,
  );
  // A patch of one key does not conflict with the concurrent reconciliations of other users.
  const patch = () => objects.patch(CONFIG_MAP, list, { metadata: { labels: list.metadata.labels }, data });
  if (existing !== undefined) await patch();
  else
    await objects.create(CONFIG_MAP, list).catch((error) => (hasStatus(error, 409) ? patch() : Promise.reject(error)));
}

/**
 * Returns the names of the users to reconcile after a change of a Kafka or of its list of principals: those that are
 * listed but belong elsewhere, or all users of the cluster if the list has been deleted.
 */
export function usersToCheck(object: KubeObject, objects: CachedClient): string[] {
  const { name, namespace = '' } = object.metadata;
  const cluster = object.kind === KAFKA.kind ? name : labelOf(object, CLUSTER_LABEL);
  const kafka = objects.get(KAFKA, namespace, cluster ?? '');
  if (kafka === undefined || (object.kind !== KAFKA.kind && name !== listNameOf(cluster))) return [];

  const list = grantListOf(kafka, objects);
  const users = objects.list(USER, namespace).filter((user) => labelOf(user, CLUSTER_LABEL) === cluster);
  if (list === undefined) return object.kind === KAFKA.kind ? [] : users.map(({ metadata }) => metadata.name);
  const claimed = new Set(users.map(usernameOf));
  // A watch must not throw. The reconciliation of the user rejects an entry of a newer version.
  const listed = Object.values(list.data ?? {}).flatMap((text) => (JSON.parse(text) as Partial<Grant>).username ?? []);
  return listed.filter((username) => !claimed.has(username)).map((username) => username.replace(/^CN=/, ''));
}

/**
 * Revokes everything that the KafkaUser of this name has in any cluster, except what it currently asks for. A cluster
 * that is deleted or has not started keeps its entry until it runs again.
 *
 * @throws KafkaError if a cluster does not respond.
 */
export async function revokeUnclaimed(name: string, context: Context): Promise<void> {
  const { objects, namespace } = context;
  const user = objects.get(USER, namespace, name);
  const isLiving = user !== undefined && user.metadata.deletionTimestamp === undefined;
  if (isLiving && isAnnotated(user, PAUSE)) return;

  for (const kafka of objects.list(KAFKA, namespace).filter(({ metadata }) => !metadata.deletionTimestamp)) {
    for (const username of [name, `CN=${name}`]) {
      const list = grantListOf(kafka, objects);
      const key = digestOf(username);
      const grant = parseGrant(list?.data?.[key]);
      const isClaimed =
        isLiving && labelOf(user, CLUSTER_LABEL) === kafka.metadata.name && usernameOf(user) === username;
      const connection = grant === undefined || isClaimed ? undefined : await context.cluster(kafka.metadata.name);
      if (connection === undefined) continue;

      await revoke(connection.admin, kafka, username);
      // ACLs cannot be deleted while the cluster has no authorizer, and would take effect again with one.
      if (hasAcls(kafka) || !grant!.hasAcls) await objects.patch(CONFIG_MAP, list!, { data: { [key]: null } });
    }
  }
}

export async function setQuotas(admin: Admin, user: string, quotas: Record<string, number | null>): Promise<boolean> {
  const [existing] = await admin.describeQuotas({ entity: { user }, isStrict: true });
  if (Object.entries(quotas).every(([name, value]) => (existing?.quotas[name] ?? null) === value)) return false;
  await admin.alterQuotas({ entity: { user }, quotas });
  return true;
}

export const setPassword = (admin: Admin, user: string, password: string | null, salt?: Uint8Array) =>
  admin
    .alterScramCredentials({ user, mechanism: 'SCRAM-SHA-512', password, salt })
    .catch(ignoring('RESOURCE_NOT_FOUND'));

async function revoke(admin: Admin, kafka: KafkaResource, user: string): Promise<void> {
  await setPassword(admin, user, null);
  if (hasAcls(kafka)) await admin.deleteAcls({ principal: `User:${user}` });
  await admin.alterQuotas({ entity: { user }, quotas: toKafkaQuotas() });
}
