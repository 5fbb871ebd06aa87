/** Keeps the replicas of each topic spread over the brokers. */
import { formatCount } from '../format.ts';
import type { GoalSettings } from '../goal-settings.ts';
import type { Action } from '../model/action.ts';
import { type ClusterModel, NONE, ReplicaFlag } from '../model/model.ts';
import { type BrokerGoal, type BrokerProblem, distanceFromBounds, NO_PROBLEMS } from './goal.ts';

export class TopicReplicaGoal implements BrokerGoal {
  readonly level = 'brokers';
  readonly movementTypes = ['replica'] as const;
  readonly advice = 'Raise topic.replica.count.balance.threshold, or make it a soft goal.';
  readonly checkCount: number;
  readonly #model: ClusterModel;
  readonly #lower: Int32Array;
  readonly #upper: Int32Array;

  constructor(model: ClusterModel, { topicBalance, topicMinGap, topicMaxGap }: GoalSettings) {
    this.#model = model;
    this.checkCount = model.topics.length;
    this.#lower = new Int32Array(this.checkCount);
    this.#upper = new Int32Array(this.checkCount);
    const members = Math.max(1, model.brokers.filter(({ isMember }) => isMember).length);
    for (let topic = 0; topic < this.checkCount; topic++) {
      const mean = (model.firstReplicaOfTopic(topic + 1) - model.firstReplicaOfTopic(topic)) / members;
      const gap = Math.min(topicMaxGap, Math.max(topicMinGap, Math.floor(mean * (topicBalance - 1))));
      this.#lower[topic] = Math.max(0, Math.floor(mean) - gap);
      this.#upper[topic] = Math.ceil(mean) + gap;
    }
  }

  problemsAt(topic: number): readonly BrokerProblem[] {
    const model = this.#model;
    const lower = this.#lower[topic]!;
    const upper = this.#upper[topic]!;
    const start = model.firstReplicaOfTopic(topic);
    const end = model.firstReplicaOfTopic(topic + 1);
    if (end - start <= upper && lower === 0) return NO_PROBLEMS;
    const crowded = new Set<number>();
    let isMovable = false;
    for (let replica = start; replica < end; replica++) {
      if (model.has(replica, ReplicaFlag.PINNED | ReplicaFlag.MUST_LEAVE)) continue;
      isMovable = true;
      if (model.topicCount(topic, model.brokerOf[replica]!) > upper) crowded.add(model.brokerOf[replica]!);
    }
    const problems = [...crowded].map((broker) => this.#problem(topic, broker, false, upper));
    if (lower > 0 && isMovable)
      for (const { index, isMember } of model.brokers)
        if (isMember && model.topicCount(topic, index) < lower) problems.push(this.#problem(topic, index, true, lower));
    return problems;
  }

  change({ movementType, out, back, from, to }: Action): number {
    if (movementType === 'leader') return 0;
    const { topicOf, partitionOf } = this.#model;
    const topic = topicOf[partitionOf[out]!]!;
    const other = back === NONE ? NONE : topicOf[partitionOf[back]!]!;
    if (topic === other) return 0;
    const change = this.#changeAt(topic, from, -1) + this.#changeAt(topic, to, 1);
    return other === NONE ? change : change + this.#changeAt(other, to, -1) + this.#changeAt(other, from, 1);
  }

  #changeAt(topic: number, broker: number, added: number): number {
    if (!this.#model.brokers[broker]!.isMember) return 0;
    const count = this.#model.topicCount(topic, broker);
    const lower = this.#lower[topic]!;
    const upper = this.#upper[topic]!;
    return distanceFromBounds(count + added, lower, upper) - distanceFromBounds(count, lower, upper);
  }

  #problem(topic: number, broker: number, isShortage: boolean, bound: number): BrokerProblem {
    const model = this.#model;
    const count = (): number => model.topicCount(topic, broker);
    return {
      broker,
      isShortage,
      amount: () => Math.max(0, isShortage ? bound - count() : count() - bound),
      text: () =>
        `broker ${model.brokers[broker]!.state.id} has ${formatCount(count(), 'replica')} of ${model.topics[topic]!.name}, ` +
        `${isShortage ? 'below' : 'above'} the limit of ${bound}`,
      candidates: (on) => model.topicReplicasOn(topic, on),
    };
  }
}
