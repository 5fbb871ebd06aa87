/**
 * The events that clients publish with `node:diagnostics_channel`. An event object is created only if its channel has
 * subscribers.
 */
import { channel } from 'node:diagnostics_channel';
import type { TopicPartition } from '@skarab/base';
import type { Stall } from '../core/consumer/stall-watch.ts';

interface ClientEvent {
  readonly clientId: string;
}

/**
 * The common fields of consumer events. Share consumers publish only `skarab:consumer:records` and
 * `skarab:consumer:stalled`.
 */
interface ConsumerEvent extends ClientEvent {
  readonly groupId: string | undefined;
}

/** The events that clients publish with `node:diagnostics_channel`, keyed by channel name. */
export interface ClientEvents {
  /** A connection to a broker has been established and is ready for requests. */
  readonly 'skarab:connected': ClientEvent & { readonly node: string };
  /** A broker has responded to a request. */
  readonly 'skarab:response': ClientEvent & {
    readonly node: string;
    /** The name of the API, such as `Fetch`. */
    readonly api: string;
    /** The time since the request was sent. */
    readonly latencyMs: number;
    /** The size of the response. */
    readonly sizeInBytes: number;
  };
  /** A batch was written or has failed. */
  readonly 'skarab:producer:batch': ClientEvent &
    TopicPartition & {
      /** The offset of the first record; -1 if it is unknown. */
      readonly offset: number;
      readonly recordCount: number;
      readonly sizeInBytes: number;
      readonly attempts: number;
      /** Why the batch has failed, or undefined if it was written. */
      readonly error: Error | undefined;
    };
  /** The application has received records of one partition. */
  readonly 'skarab:consumer:records': ConsumerEvent &
    TopicPartition & { readonly firstOffset: number; readonly lastOffset: number; readonly recordCount: number };
  /** A commit of offsets has succeeded or failed. */
  readonly 'skarab:consumer:commit': ConsumerEvent & {
    readonly offsets: readonly (TopicPartition & { readonly offset: number })[];
    readonly latencyMs: number;
    /** Why the commit has failed, or undefined if the offsets were committed. */
    readonly error: Error | undefined;
  };
  /** Partitions were assigned, revoked or lost; see `onAssigned`, `onRevoked` and `onLost`. */
  readonly 'skarab:consumer:rebalance': ConsumerEvent & {
    readonly change: PartitionChange;
    readonly partitions: readonly TopicPartition[];
  };
  /** The consumer has stopped making progress; see `onStalled`. */
  readonly 'skarab:consumer:stalled': ConsumerEvent & Stall;
}

export type PartitionChange = 'assigned' | 'revoked' | 'lost';

interface EventChannel<Event> {
  readonly hasSubscribers: boolean;
  publish(event: Event): void;
}

function open<Name extends keyof ClientEvents>(name: Name): EventChannel<ClientEvents[Name]> {
  return channel(name);
}

export const connected: EventChannel<ClientEvents['skarab:connected']> = open('skarab:connected');
export const responded: EventChannel<ClientEvents['skarab:response']> = open('skarab:response');
export const batchSettled: EventChannel<ClientEvents['skarab:producer:batch']> = open('skarab:producer:batch');
export const recordsDelivered: EventChannel<ClientEvents['skarab:consumer:records']> = open('skarab:consumer:records');
export const offsetsCommitted: EventChannel<ClientEvents['skarab:consumer:commit']> = open('skarab:consumer:commit');
export const rebalanced: EventChannel<ClientEvents['skarab:consumer:rebalance']> = open('skarab:consumer:rebalance');
export const stalled: EventChannel<ClientEvents['skarab:consumer:stalled']> = open('skarab:consumer:stalled');
