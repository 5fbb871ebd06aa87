/**
 * A candidate movement between two brokers. The search reuses one mutable object for millions of candidates, to avoid
 * allocations.
 */
import type { Cause, Reason } from './cause.ts';
import { type ClusterModel, NONE, ReplicaFlag } from './model.ts';
import { RESOURCES, type Resource, ROWS, Row } from './resources.ts';

/** What moves from one broker to the other: a whole replica, or only the leadership of its partition. */
export type MovementType = 'replica' | 'leader';

/** What an action is meant to do for the one of its two brokers that its reason is about. */
interface Purpose {
  readonly broker: number;
  /** Whether the broker is to receive load. */
  readonly isShortage: boolean;
  /** Whether that load moves with the leadership. */
  readonly countsLeaders: boolean;
}

export class Action {
  movementType: MovementType = 'replica';
  from = NONE;
  to = NONE;
  /** The replica on broker `from` that moves, or that gives up its leadership. */
  out = NONE;
  /** In a swap, the replica on broker `to` that moves in the opposite direction. Otherwise `NONE`. */
  back = NONE;
  readonly #model: ClusterModel;
  #outRow = 0;
  #backRow = 0;

  constructor(model: ClusterModel) {
    this.#model = model;
  }

  set(movementType: MovementType, out: number, to: number, back: number): void {
    this.movementType = movementType;
    this.from = this.#model.brokerOf[out]!;
    this.to = to;
    this.out = out;
    this.back = back;
    this.#outRow = this.#rowOf(out);
    this.#backRow = back === NONE ? this.#model.weights.length - RESOURCES : this.#rowOf(back);
  }

  /** Returns the net load of a resource that moves from broker `from` to broker `to`. In a swap, it can be negative. */
  flow(resource: Resource): number {
    const { weights } = this.#model;
    return weights[this.#outRow + resource]! - weights[this.#backRow + resource]!;
  }

  /** Whether Kafka's rules and the request's restrictions allow the action, regardless of the goals. */
  get isLegal(): boolean {
    return this.#mayMove(this.out, this.to) && (this.back === NONE || this.#mayMove(this.back, this.from));
  }

  apply(reason: Reason, { broker, isShortage, countsLeaders }: Purpose): void {
    const move = (replica: number, target: number): void => {
      const gains = target === broker;
      const subject = countsLeaders && this.#model.isLeader(replica) ? 'leader' : this.movementType;
      // One half of a swap goes against the purpose.
      const own =
        gains === isShortage
          ? reason
          : { ...reason, text: `it is swapped for another partition, because ${reason.text}` };
      this.#move(replica, target, { reason: own, broker, change: `${gains ? 'gains' : 'loses'}-${subject}` });
    };
    move(this.out, this.to);
    if (this.back !== NONE) move(this.back, this.from);
  }

  #rowOf(replica: number): number {
    const model = this.#model;
    if (this.movementType === 'replica') return model.rowOf(replica);
    return (model.partitionOf[replica]! * ROWS + Row.LEADERSHIP) * RESOURCES;
  }

  #mayMove(replica: number, broker: number): boolean {
    const model = this.#model;
    if (model.has(replica, ReplicaFlag.PINNED)) return false;
    const partition = model.partitionOf[replica]!;
    const targetReplica = model.replicaOn(partition, broker);
    const { canLead, canReceive, state } = model.brokers[broker]!;
    if (this.movementType === 'leader')
      return (
        canLead && !model.has(targetReplica, ReplicaFlag.PINNED | ReplicaFlag.MUST_LEAVE | ReplicaFlag.OUT_OF_SYNC)
      );
    if (targetReplica !== NONE || !canReceive) return false;
    const { replicas, isr, offline } = model.partitions[partition]!;
    if (offline.includes(state.id)) return false;
    if (!model.isLeader(replica) || model.has(replica, ReplicaFlag.MUST_LEAVE)) return true;
    return canLead && (isr.includes(state.id) || !replicas.includes(state.id));
  }

  #move(replica: number, broker: number, cause: Cause): void {
    const model = this.#model;
    if (this.movementType === 'replica') model.moveReplica(replica, broker, cause);
    else model.moveLeader(model.partitionOf[replica]!, broker, cause);
  }
}
