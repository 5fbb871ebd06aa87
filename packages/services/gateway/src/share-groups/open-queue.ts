import type { Admin, Kafka, ShareConsumer } from '@skarab/client';

export interface QueueName {
  readonly topic: string;
  /** The ID of the share group. */
  readonly group: string;
}

/**
 * How long a broker may wait for records before it responds to a ShareFetch. It is short, because acknowledgements of
 * other records have to wait for that response.
 */
const FETCH_WAIT_MS = 250;

/**
 * Opens a share consumer for one topic. A new share group starts at the earliest offset.
 *
 * @throws AdminError if the topic does not exist.
 */
export async function openQueue(kafka: Kafka, admin: Admin, { topic, group }: QueueName): Promise<ShareConsumer> {
  await admin.describeTopics(topic);
  if (!(await exists(admin, group))) await startAtEarliest(admin, group);
  return kafka.shareConsumer({ groupId: group, topics: topic, fetchMaxWaitMs: FETCH_WAIT_MS });
}

async function exists(admin: Admin, group: string): Promise<boolean> {
  try {
    return (await admin.describeShareGroups(group)).state !== 'Dead';
  } catch (error) {
    if (codeOf(error) === 'GROUP_ID_NOT_FOUND') return false;
    throw error;
  }
}

async function startAtEarliest(admin: Admin, group: string): Promise<void> {
  try {
    await admin.alterConfigs({ type: 'GROUP', name: group, set: { 'share.auto.offset.reset': 'earliest' } });
  } catch (error) {
    // Ignore an authorization error. The caller then uses the group with its current configuration.
    if (!codeOf(error).endsWith('AUTHORIZATION_FAILED')) throw error;
  }
}

function codeOf(error: unknown): string {
  return String((error as { readonly code?: unknown }).code);
}
