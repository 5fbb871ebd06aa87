import type { Admin, Kafka, ShareConsumer } from '@skarab/client';

export interface QueueName {
  readonly topic: string;
  /** The ID of the share group. */
  readonly group: string;
}

/**
 * How long a broker parks a ShareFetch. It is short because the acknowledgements of other records wait behind that
 * request.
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
    // A caller who may not change the group's configuration uses the group as it is.
    if (!codeOf(error).endsWith('AUTHORIZATION_FAILED')) throw error;
  }
}

function codeOf(error: unknown): string {
  return String((error as { readonly code?: unknown }).code);
}
