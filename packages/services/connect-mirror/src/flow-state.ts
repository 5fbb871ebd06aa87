/**
 * The state of a flow, which the commands `failover`, `failback` and `recopy` write to a topic in its target. The tasks
 * of a stopped flow neither replicate records nor commit offsets, even after a restart.
 */
import type { Admin } from '@skarab/client';
import { createKafka, internalTopic, type MirrorContext } from './clients.ts';
import type { Side } from './core/client-properties.ts';
import { decodeVersioned, encodeJson } from './core/formats.ts';
import { createReplicationPolicy } from './core/selection.ts';
import type { sourceSettings } from './core/settings.ts';
import { type FollowerContext, TopicFollower } from './topic-follower.ts';

/** Ranges of offsets by `topic-partition`. The end is exclusive. */
export type OffsetRanges = Readonly<Record<string, readonly [start: number, end: number]>>;

export interface FlowState {
  /** `failingOver` and `recopying` mean that a command has begun, and has not finished. */
  readonly phase: 'running' | 'failingOver' | 'failedOver' | 'recopying';
  readonly timestamp: number;
  /** The timestamp of the opposite flow's failover that this flow reverses. */
  readonly reverses?: number | undefined;
  /** The records in the target that the opposite flow had not replicated at its failover. */
  readonly stranded?: OffsetRanges | undefined;
  /** The IDs of the copies that a failback has left without some of the source's records. A recopy replaces them. */
  readonly incomplete?: readonly string[] | undefined;
  /** While recopying: the ID that each remote topic had before, or null if it did not exist. */
  readonly replaced?: Readonly<Record<string, string | null>> | undefined;
}

/** How often a source task reads the state. A command waits several times as long before it relies on a stop. */
export const STATE_INTERVAL_MS = 1000;

/** Returns the topic of the flow that writes to `side`. For the source, that is the opposite flow. */
function stateTopicOf({ settings }: MirrorContext, side: Side): string {
  return createReplicationPolicy(settings).stateTopic(
    settings[side === 'target' ? 'source.cluster.alias' : 'target.cluster.alias'],
  );
}

export class FlowStateReader implements AsyncDisposable {
  readonly #follower: TopicFollower;
  #state: FlowState = { phase: 'running', timestamp: 0 };

  /** With the side `source`, it reads the state of the opposite flow. */
  constructor(context: FollowerContext, side: Side = 'target') {
    const topic = stateTopicOf(context, side);
    this.#follower = new TopicFollower(context, {
      side,
      topic,
      apply: ({ value }) => {
        this.#state = decodeVersioned('flow-state', value, topic);
      },
    });
  }

  /** @throws the errors of Kafka. */
  async read(admin: Admin): Promise<FlowState> {
    await this.#follower.catchUp(admin);
    return this.#state;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#follower[Symbol.asyncDispose]();
  }
}

/** @throws the errors of Kafka. */
export async function writeFlowState(
  context: MirrorContext<typeof sourceSettings>,
  target: Admin,
  state: FlowState,
): Promise<void> {
  const topic = stateTopicOf(context, 'target');
  const replicas = context.settings['offset-syncs.topic.replication.factor'];
  await target.ensureTopic(internalTopic(topic, replicas), { signal: context.signal });
  await using producer = createKafka(context, 'target', 'producer', 'state').producer();
  await producer.send({ topic, partition: 0, key: 'state', value: encodeJson(state) });
}
