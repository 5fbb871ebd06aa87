/**
 * Makes every broker lead some partitions of certain topics, such as a canary topic with which clients monitor each
 * broker.
 */
import { formatCount } from '../format.ts';
import type { Action } from '../model/action.ts';
import { type ClusterModel, NONE } from '../model/model.ts';
import { type BrokerGoal, type BrokerProblem, NO_PROBLEMS } from './goal.ts';

export class MinTopicLeadersGoal implements BrokerGoal {
  readonly level = 'brokers';
  readonly movementTypes = ['leader', 'replica'] as const;
  readonly advice = 'Add partitions to the topic, or lower min.topic.leaders.per.broker.';
  /** One check for each combination of a selected topic and a broker. */
  readonly checkCount: number;
  readonly #model: ClusterModel;
  /** The minimum number of leaders on each broker, indexed by topic. */
  readonly #minimums: readonly number[];
  readonly #topics: readonly number[];
  readonly #isWatched: Uint8Array;

  /**
   * `names` selects the topics. A `minimum` of 0 means each topic's partition count divided by the number of brokers
   * that can lead.
   */
  constructor(model: ClusterModel, names: ReadonlySet<string>, minimum: number) {
    this.#model = model;
    const leading = Math.max(1, model.brokers.filter(({ canLead }) => canLead).length);
    this.#minimums = model.topics.map(({ partitions }) => minimum || Math.floor(partitions.length / leading));
    this.#isWatched = Uint8Array.from(model.topics, ({ name }) => Number(names.has(name)));
    this.#topics = [...model.topics.keys()].filter((topic) => this.#isWatched[topic] === 1);
    this.checkCount = this.#topics.length * model.brokers.length;
  }

  problemsAt(place: number): readonly BrokerProblem[] {
    const model = this.#model;
    const topic = this.#topics[Math.floor(place / model.brokers.length)]!;
    const { index: broker, canLead, state } = model.brokers[place % model.brokers.length]!;
    const amount = (): number => Math.max(0, this.#minimums[topic]! - this.#leaders(topic, broker));
    if (!canLead || amount() === 0) return NO_PROBLEMS;
    const text = (): string =>
      `broker ${state.id} leads ${formatCount(this.#leaders(topic, broker), 'partition')} of ${model.topics[topic]!.name}, ` +
      `below the limit of ${this.#minimums[topic]}`;
    return [{ broker, isShortage: true, amount, text, candidates: (on) => model.topicReplicasOn(topic, on) }];
  }

  change({ out, back, from, to }: Action): number {
    if (this.checkCount === 0) return 0;
    const topic = this.#ledTopic(out);
    const other = this.#ledTopic(back);
    return topic === other ? 0 : this.#changeOf(topic, from, to) + this.#changeOf(other, to, from);
  }

  /** Returns the replica's topic index if the replica is a leader and its topic is selected, or else `NONE`. */
  #ledTopic(replica: number): number {
    const model = this.#model;
    if (replica === NONE || !model.isLeader(replica)) return NONE;
    const topic = model.topicOf[model.partitionOf[replica]!]!;
    return this.#isWatched[topic] === 1 ? topic : NONE;
  }

  #changeOf(topic: number, from: number, to: number): number {
    if (topic === NONE) return 0;
    const { brokers } = this.#model;
    const loses = brokers[from]!.canLead && this.#leaders(topic, from) <= this.#minimums[topic]!;
    const gains = brokers[to]!.canLead && this.#leaders(topic, to) < this.#minimums[topic]!;
    return Number(loses) - Number(gains);
  }

  #leaders(topic: number, broker: number): number {
    return this.#model.topicReplicasOn(topic, broker).filter((replica) => this.#model.isLeader(replica)).length;
  }
}
