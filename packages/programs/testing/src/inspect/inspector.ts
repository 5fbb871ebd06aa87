/**
 * Lets a test inspect running brokers directly, without a client. Its calls therefore never back off, need no
 * authorization, and do not use up scripted faults.
 */
import { keepingAlive } from '@skarab/base';
import { untilConsumed } from './group-lag.ts';
import { type GroupStableOptions, untilGroupStable } from './group-stability.ts';
import type { LocalBrokers } from './local-brokers.ts';
import { describeMissingTopic, topicOf } from './local-brokers.ts';
import { type ExpectedMessages, waitForMessages } from './message-wait.ts';
import { type MessagePosition, MessageWriter } from './message-writer.ts';
import type { NewMessage } from './new-message.ts';
import type { IsolationLevel } from './partition-reader.ts';
import type { StoredMessage } from './stored-message.ts';
import { TopicReader } from './topic-reader.ts';
import { type WaitOptions, waitFor } from './waiting.ts';

/** The options of `messages()`. */
export interface MessagesOptions extends WaitOptions {
  /**
   * With `read_uncommitted`, the result includes the messages of open and aborted transactions. Default:
   * `read_committed`.
   */
  readonly isolationLevel?: IsolationLevel;
}

type GivenMessage = string | Uint8Array | NewMessage;
/** What `produce()` takes: one message or a list. A string or bytes stand for a message with this value. */
export type GivenMessages = GivenMessage | readonly GivenMessage[];

/** The methods with which a test inspects and changes a broker or cluster, without needing a Kafka client. */
export interface Inspection {
  /**
   * Appends messages to a topic and resolves with their positions. Creates the topic if `auto.create.topics.enable` is
   * true.
   *
   * A string stands for a message with this value, and a value that is neither text nor bytes becomes JSON. Within one
   * call, all messages without a key or partition go to the same partition. The next call uses the next partition.
   */
  produce(topic: string, messages: GivenMessages, options?: WaitOptions): Promise<MessagePosition[]>;
  /**
   * Returns all committed messages of a topic, sorted by partition and offset.
   *
   * @throws Error if the topic does not exist.
   */
  messages(topic: string, options?: MessagesOptions): Promise<StoredMessage[]>;
  /**
   * Waits until a topic has at least `expected` messages, and resolves with all of them.
   *
   * `expected` may also be a function. The call then waits until the function returns true for a message, and resolves
   * with all such messages.
   *
   * If the wait takes too long, the error shows which messages are there.
   */
  waitForMessages(topic: string, expected: ExpectedMessages, options?: WaitOptions): Promise<StoredMessage[]>;
  /**
   * Waits until a group of consumers has finished its rebalance and fetches from its partitions, so that it receives
   * whatever is produced next. If that takes too long, the error shows the state and the members.
   */
  untilGroupStable(groupId: string, options?: GroupStableOptions): Promise<void>;
  /**
   * Waits until a group has consumed and committed all messages. This covers every partition that is assigned to the
   * group or for which the group has a committed offset. If the wait takes too long, the error shows the lag of each
   * partition.
   */
  untilConsumed(groupId: string, options?: WaitOptions): Promise<void>;
}

/** The methods for messages and groups that `TestBroker` and `TestCluster` inherit. */
export abstract class Inspector implements Inspection {
  /** @internal */
  protected readonly localBrokers: LocalBrokers;
  readonly #writer: MessageWriter;

  /** @internal */
  constructor(brokers: LocalBrokers) {
    this.localBrokers = brokers;
    this.#writer = new MessageWriter(brokers);
  }

  produce(topic: string, messages: GivenMessages, options: WaitOptions = {}): Promise<MessagePosition[]> {
    return keepingAlive(() => this.#writer.produce(topic, Array.isArray(messages) ? messages : [messages], options));
  }

  messages(topic: string, options: MessagesOptions = {}): Promise<StoredMessage[]> {
    const { isolationLevel, ...wait } = options;
    const attempt = async (): Promise<StoredMessage[] | undefined> => {
      if (topicOf(this.localBrokers, topic) === undefined)
        throw new Error(describeMissingTopic(this.localBrokers, topic));
      const reader = new TopicReader(this.localBrokers, topic);
      return (await reader.read(isolationLevel)) ? reader.messages : undefined;
    };
    return waitFor(attempt, wait, (within) => `cannot read topic '${topic}' ${within}: a partition has no leader`);
  }

  waitForMessages(topic: string, expected: ExpectedMessages, options: WaitOptions = {}): Promise<StoredMessage[]> {
    return waitForMessages(this.localBrokers, topic, expected, options);
  }

  untilGroupStable(groupId: string, options: GroupStableOptions = {}): Promise<void> {
    return untilGroupStable(this.localBrokers, groupId, options);
  }

  untilConsumed(groupId: string, options: WaitOptions = {}): Promise<void> {
    return untilConsumed(this.localBrokers, groupId, options);
  }
}
