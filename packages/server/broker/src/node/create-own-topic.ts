import type { ControllerApi } from '@skarab/metadata';
import { ApiError, type CreatableTopic, ErrorCode, newCreatableTopic, newCreateTopicsRequest } from '@skarab/protocol';

const TIMEOUT_MS = 30_000;

/**
 * Creates a topic if it does not exist yet. No permissions are checked. Throws `ApiError` if the controller rejects the
 * topic.
 */
export async function createOwnTopic(
  controller: ControllerApi,
  fields: Partial<CreatableTopic>,
  configs: Readonly<Record<string, string>>,
): Promise<void> {
  const topic = newCreatableTopic({
    ...fields,
    configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
  });
  const request = newCreateTopicsRequest({ timeoutMs: TIMEOUT_MS, topics: [topic] });
  const access = { mayCreate: () => true, mayDescribeConfigs: () => true };
  const { errorCode, errorMessage } = (await controller.createTopics({ requestVersion: 7 }, request, access))
    .topics[0]!;
  if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS)
    throw new ApiError(errorCode, errorMessage);
}
