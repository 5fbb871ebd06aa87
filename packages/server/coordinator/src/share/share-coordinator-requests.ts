/**
 * The requests of the share coordinator, by kind. Every request names one group and a list of topics with their
 * partitions.
 */
import type {
  DeleteShareGroupStateRequest,
  DeleteShareGroupStateResponse,
  InitializeShareGroupStateRequest,
  InitializeShareGroupStateResponse,
  ReadShareGroupStateRequest,
  ReadShareGroupStateResponse,
  ReadShareGroupStateSummaryRequest,
  ReadShareGroupStateSummaryResponse,
  WriteShareGroupStateRequest,
  WriteShareGroupStateResponse,
} from '@skarab/protocol';

export interface ShareStateRequests {
  initialize: { request: InitializeShareGroupStateRequest; response: InitializeShareGroupStateResponse };
  read: { request: ReadShareGroupStateRequest; response: ReadShareGroupStateResponse };
  write: { request: WriteShareGroupStateRequest; response: WriteShareGroupStateResponse };
  delete: { request: DeleteShareGroupStateRequest; response: DeleteShareGroupStateResponse };
  readSummary: { request: ReadShareGroupStateSummaryRequest; response: ReadShareGroupStateSummaryResponse };
}

export type ShareStateRequestKind = keyof ShareStateRequests;

export type ShareStateRequest<K extends ShareStateRequestKind> = ShareStateRequests[K]['request'];

export type ShareStateResponse<K extends ShareStateRequestKind> = ShareStateRequests[K]['response'];

/** The entry for one partition in a request. */
export type SharePartitionRequest<K extends ShareStateRequestKind> =
  ShareStateRequest<K>['topics'][number]['partitions'][number];

/** The entry for one partition in a response. */
export type SharePartitionResult<K extends ShareStateRequestKind> =
  ShareStateResponse<K>['results'][number]['partitions'][number];
