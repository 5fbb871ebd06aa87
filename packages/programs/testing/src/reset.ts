/**
 * Returns running brokers to their state after the start, through the same APIs that clients use.
 *
 * Transactions and share states are deleted with their internal topics. `__consumer_offsets` stays, so that consumers
 * can stay in their groups.
 */
import { sleep, systemClock } from '@skarab/base';
import type { LocalClient } from '@skarab/broker';
import { ConfigResourceType, REMOTE_LOG_METADATA_TOPIC } from '@skarab/config';
import type { MetadataImage, TopicImage } from '@skarab/metadata';
import {
  ApiError,
  alterClientQuotasApi,
  alterUserScramCredentialsApi,
  deleteAclsApi,
  deleteTopicsApi,
  ErrorCode,
  incrementalAlterConfigsApi,
  newAlterClientQuotasRequest,
  newAlterUserScramCredentialsRequest,
  newDeleteAclsRequest,
  newDeleteTopicsRequest,
  newIncrementalAlterConfigsRequest,
} from '@skarab/protocol';
import { readGroups } from './inspect/group.ts';
import { deleteGroup } from './inspect/group-removal.ts';
import { ObservedFetches } from './inspect/group-stability.ts';
import type { LocalBrokers } from './inspect/local-brokers.ts';

const OFFSETS_TOPIC = '__consumer_offsets';
const SHARE_STATE_TOPIC = '__share_group_state';
/** How long a reset waits for consumers to become idle. Those that stay busy must join their groups again. */
const MAX_IDLE_WAIT_MS = 300;
const INTERVAL_MS = 2;
const TIMEOUT_MS = 30_000;
/** The code of ANY, which matches every value in the enum fields of an ACL filter. */
const ANY = 1;
/** The operations of IncrementalAlterConfigs. */
const SET = 0;
const DELETE = 1;

export interface InitialState {
  /** The metadata after the start, before clients changed it. */
  readonly image: MetadataImage;
  /** Creates the topics that are missing. */
  readonly createTopics: () => Promise<void>;
}

export async function resetBrokers(brokers: LocalBrokers, initial: InitialState): Promise<void> {
  const running = [...brokers.servers().values()];
  for (const server of running) server.resume();
  const idle = await idleGroups(brokers);
  const others = [...(await readGroups(brokers)).values()].filter(({ groupId }) => !idle.has(groupId));
  await Promise.all(others.map(deleteGroup));
  // Pause the brokers until the topics exist again, or client requests could auto-create them with other settings.
  for (const server of running) server.pause();
  try {
    await deleteEverything(brokers, initial.image);
    await initial.createTopics();
  } finally {
    for (const server of running) server.resume();
  }
  // Wait for the groups again. Their consumers may reset to the end of the emptied partitions, and must do so before
  // the next messages arrive.
  if (idle.size > 0) await idleGroups(brokers);
}

/**
 * Waits briefly for all groups to become idle, and returns the IDs of the idle groups. A group is idle if its consumers
 * have consumed everything and are waiting for new messages. Such consumers notice immediately that a topic has been
 * emptied, whereas busy consumers could skip new messages.
 */
async function idleGroups(brokers: LocalBrokers): Promise<ReadonlySet<string>> {
  const deadlineMs = systemClock.monotonicMs() + MAX_IDLE_WAIT_MS;
  for (;;) {
    const fetches = new ObservedFetches(brokers);
    const groups = await readGroups(brokers);
    const active = [...groups.values()].filter(({ members }) => members.length > 0);
    const idle = active.filter((group) => group.state === 'Stable' && fetches.include(group, groups));
    if (idle.length === active.length || systemClock.monotonicMs() >= deadlineMs)
      return new Set(idle.map(({ groupId }) => groupId));
    await sleep(systemClock, INTERVAL_MS);
  }
}

/**
 * Deletes everything that is not in the `initial` metadata, and all records. Topics keep their IDs if they can,
 * because @platformatic/kafka cannot continue to consume a topic whose ID has changed.
 */
async function deleteEverything({ image, servers }: LocalBrokers, initial: MetadataImage): Promise<void> {
  const current = image();
  const { localClient: client } = [...servers().values()][0]!;
  // Keep the remote log metadata topic too, because brokers need it to delete the remote segments of tiered topics.
  const kept = [OFFSETS_TOPIC, REMOTE_LOG_METADATA_TOPIC];
  const topics = [...current.topics.byId.values()].filter(({ name }) => !kept.includes(name));
  const emptied = topics.filter((topic) => canBeEmptied(topic, current, initial));
  const deleted = topics.filter((topic) => !emptied.includes(topic));
  await Promise.all([
    deleteTopics(client, deleted),
    restoreConfigs(client, current, initial.configs),
    deleteQuotas(client, current),
    deleteAcls(client, current),
    deleteScramCredentials(client, current),
  ]);
  for (const server of servers().values()) server.emptyTopics(emptied);
}

/**
 * Returns whether a topic can be emptied in place. This is impossible in two cases:
 *
 * - The topic has followers, which would not notice the change.
 * - Share groups keep positions for the topic in memory.
 */
function canBeEmptied({ id, name, partitions }: TopicImage, current: MetadataImage, initial: MetadataImage): boolean {
  return (
    initial.topics.byId.get(id)?.partitions.length === partitions.length &&
    partitions.every(({ replicas }) => replicas.length === 1) &&
    !name.startsWith('__') &&
    !current.topics.byName.has(SHARE_STATE_TOPIC) &&
    changesTo(topicConfigs(initial, name), topicConfigs(current, name)).length === 0
  );
}

function topicConfigs({ configs }: MetadataImage, name: string): ReadonlyMap<string, string> {
  return configs.get(ConfigResourceType.TOPIC, name);
}

async function deleteTopics(client: LocalClient, deleted: readonly TopicImage[]): Promise<void> {
  if (deleted.length === 0) return;
  const topics = deleted.map(({ id: topicId }) => ({ name: null, topicId }));
  check((await client.call(deleteTopicsApi, newDeleteTopicsRequest({ timeoutMs: TIMEOUT_MS, topics })))!.responses);
}

/**
 * Restores the dynamic configurations. Topic configurations need no restoring, because they are deleted with their
 * topics.
 */
async function restoreConfigs(
  client: LocalClient,
  { configs }: MetadataImage,
  initial: MetadataImage['configs'],
): Promise<void> {
  const resources = [...configs]
    .filter(({ resource }) => resource.type !== ConfigResourceType.TOPIC)
    .map(({ resource, data }) => ({
      resourceType: resource.type,
      resourceName: resource.name,
      configs: changesTo(initial.get(resource.type, resource.name), data),
    }))
    .filter((resource) => resource.configs.length > 0);
  if (resources.length === 0) return;
  const request = newIncrementalAlterConfigsRequest({ resources });
  check((await client.call(incrementalAlterConfigsApi, request))!.responses);
}

interface ConfigChange {
  readonly name: string;
  readonly configOperation: number;
  readonly value: string | null;
}

function changesTo(initial: ReadonlyMap<string, string>, current: ReadonlyMap<string, string>): ConfigChange[] {
  const names = [...new Set([...initial.keys(), ...current.keys()])];
  return names
    .filter((name) => initial.get(name) !== current.get(name))
    .map((name) => {
      const value = initial.get(name);
      return { name, configOperation: value === undefined ? DELETE : SET, value: value ?? null };
    });
}

async function deleteQuotas(client: LocalClient, { clientQuotas }: MetadataImage): Promise<void> {
  const entries = [...clientQuotas.entities.values()].map(({ entity, quotas }) => ({
    entity: [...entity].map(([entityType, entityName]) => ({ entityType, entityName })),
    ops: [...quotas.keys()].map((key) => ({ key, value: 0, remove: true })),
  }));
  if (entries.length === 0) return;
  check((await client.call(alterClientQuotasApi, newAlterClientQuotasRequest({ entries })))!.entries);
}

async function deleteAcls(client: LocalClient, { acls }: MetadataImage): Promise<void> {
  if (acls.acls.size === 0) return;
  const all = {
    resourceTypeFilter: ANY,
    resourceNameFilter: null,
    patternTypeFilter: ANY,
    principalFilter: null,
    hostFilter: null,
    operation: ANY,
    permissionType: ANY,
  };
  check((await client.call(deleteAclsApi, newDeleteAclsRequest({ filters: [all] })))!.filterResults);
}

async function deleteScramCredentials(client: LocalClient, { scram }: MetadataImage): Promise<void> {
  const deletions = [...scram.credentials.values()].map(({ user: name, mechanism }) => ({ name, mechanism }));
  if (deletions.length === 0) return;
  const request = newAlterUserScramCredentialsRequest({ deletions });
  check((await client.call(alterUserScramCredentialsApi, request))!.results);
}

function check(results: readonly { readonly errorCode: ErrorCode; readonly errorMessage: string | null }[]): void {
  const failed = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (failed !== undefined) throw new ApiError(failed.errorCode, failed.errorMessage);
}
