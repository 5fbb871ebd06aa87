/**
 * The types that the request handlers share. A handler validates a request, forwards it to the shard of its group, and
 * builds the response.
 */
import type { ErrorCode } from '@skarab/protocol';
import type { CoordinatorRuntime } from '../../runtime/coordinator-runtime.ts';
import type { Completion } from '../../runtime/partition-context.ts';
import type { Assignor } from '../assignor/assignor.ts';
import type { GroupCoordinatorConfig } from '../group-coordinator-config.ts';
import type { GroupRequest, GroupRequestContext, GroupRequestKind, GroupResponse } from '../group-requests.ts';
import type { GroupShard } from '../group-shard.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { Reply } from '../reply.ts';
import type { StatesToInitialize } from '../share/heartbeat.ts';
import { writeErrorToResponse } from '../write-error.ts';

/** How many topology descriptions were stored, refused for their size, and returned. */
export type DescriptionCounts = Record<'stored' | 'refused' | 'read', number>;

/** The services that handlers use to forward requests. */
export interface GroupRouter {
  readonly runtime: CoordinatorRuntime<GroupShard, GroupRecord>;
  readonly config: GroupCoordinatorConfig;
  readonly assignors: ReadonlyMap<string, Assignor>;
  readonly descriptionCounts: DescriptionCounts;
  partitionFor(groupId: string): number;
  /** Asks the share coordinator to initialize these share states. */
  initializeStates(states: StatesToInitialize): void;
}

/** A request of kind `K`, and the callback that sends its response. */
export interface Call<K extends GroupRequestKind> {
  readonly context: GroupRequestContext;
  readonly request: GroupRequest<K>;
  readonly reply: Reply<GroupResponse<K>>;
  readonly nowMs: number;
}

/** Validates a request, forwards it to its shard, and responds. */
export type Handler<K extends GroupRequestKind> = (router: GroupRouter, call: Call<K>) => void;

/** Returns a completion callback that calls `onResponse` if the operation succeeds, and `onError` if it fails. */
export function either<R>(
  onResponse: (response: R) => void,
  onError: (error: ErrorCode, message: string | null) => void,
): Completion<R> {
  return (error, response, _nowMs, message) =>
    response === null ? onError(error, message ?? null) : onResponse(response);
}

/** Like `either`, but for a write. If the write fails, `reject` receives the error code that the client must see. */
export function whenWritten<R>(
  reply: Pick<Reply<R>, 'send'>,
  reject: (error: ErrorCode, message: string | null) => void,
): Completion<R> {
  return either(
    (response) => reply.send(response),
    (error, message) => reject(writeErrorToResponse(error), message),
  );
}
