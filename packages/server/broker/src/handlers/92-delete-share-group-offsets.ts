/**
 * DeleteShareGroupOffsets (92), version 0: deletes an empty share group's start offsets for the given topics (KIP-932).
 *
 * Fails with UNSUPPORTED_VERSION if share.version is 0.
 */
import {
  type DeleteShareGroupOffsetsResponse,
  defaultErrorMessage,
  deleteShareGroupOffsetsApi,
  ErrorCode,
  newDeleteShareGroupOffsetsResponseTopic as newDeletedTopic,
  newDeleteShareGroupOffsetsResponse,
} from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { ShareConsumers } from '../share/share-consumers.ts';
import type { SharePersister } from '../share/share-persister.ts';

interface DeleteShareOffsetsDependencies {
  readonly groups: GroupCoordinatorHost;
  readonly consumers: ShareConsumers;
  readonly persister: SharePersister;
}

export function deleteShareGroupOffsetsHandler({
  groups,
  consumers,
  persister,
}: DeleteShareOffsetsDependencies): HandlerOf<typeof deleteShareGroupOffsetsApi> {
  const errorResponse = (
    errorCode: ErrorCode,
    errorMessage = defaultErrorMessage(errorCode),
  ): DeleteShareGroupOffsetsResponse => newDeleteShareGroupOffsetsResponse({ errorCode, errorMessage });

  return {
    api: deleteShareGroupOffsetsApi,
    handle: async (context, request) => {
      const { groupId } = request;
      if (!consumers.isEnabled) return errorResponse(ErrorCode.UNSUPPORTED_VERSION);
      if (!context.isAuthorized('DELETE', 'GROUP', groupId)) return errorResponse(ErrorCode.GROUP_AUTHORIZATION_FAILED);

      const isAllowed = ({ topicName }: { readonly topicName: string }): boolean =>
        context.isAuthorized('READ', 'TOPIC', topicName);
      const forbidden = request.topics
        .filter((topic) => !isAllowed(topic))
        .map(({ topicName }) => newDeletedTopic({ topicName, errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }));
      const topics = request.topics.filter(isAllowed);
      const begun = await groups.beginShareOffsetsDeletion({ ...request, topics });
      if (begun.errorCode !== ErrorCode.NONE) return errorResponse(begun.errorCode, begun.errorMessage ?? undefined);

      const deleted = await Promise.all(
        begun.states.map(async (states) => {
          const { topicId } = states;
          const topicName = consumers.metadata.topicById(topicId)?.name ?? '';
          return newDeletedTopic({ topicId, topicName, errorCode: await persister.deleteAll(groupId, [states]) });
        }),
      );

      const failed = deleted.filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
      const done = deleted.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
      if (done.length > 0) {
        const topicIds = done.map(({ topicId }) => topicId);
        const errorCode = await groups.endShareOffsetsDeletion({ groupId, topicIds });
        if (errorCode !== ErrorCode.NONE) return errorResponse(errorCode);
      }

      const responses = [...forbidden, ...begun.failed, ...failed, ...done].map((topic) => ({
        ...topic,
        errorMessage: topic.errorMessage ?? defaultErrorMessage(topic.errorCode),
      }));
      return newDeleteShareGroupOffsetsResponse({ responses });
    },
    failure: (_request, errorCode) => errorResponse(errorCode),
  };
}
