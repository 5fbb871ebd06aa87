/** A candidate movement between two brokers. The search reuses one mutable object for millions of candidates, to avoid allocations. */
import { Flag, type Model, NONE, type Reason } from './model.ts';
import { RESOURCES, type Resource, ROWS, Row } from './resources.ts';

/** What moves from one broker to the other: a whole replica, or only the leadership of its partition. */
export type Shift = 'replica' | 'leader';

export class Action {
  shift: Shift = 'replica';
  from = NONE;
  to = NONE;
  /** The replica on broker `from` that moves, or that gives up its leadership. */
  out = NONE;
  /** In a swap, the replica on broker `to` that moves in the opposite direction. Otherwise `NONE`. */
  back = NONE;
  readonly #model: Model;
  #outRow = 0;
  #backRow = 0;

  constructor(model: Model) {
    this.#model = model;
  }

  set(shift: Shift, out: number, to: number, back: number): void {
    this.shift = shift;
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
    return this.#mayShift(this.out, this.to) && (this.back === NONE || this.#mayShift(this.back, this.from));
  }

  apply(reason: Reason): void {
    this.#shift(this.out, this.to, reason);
    if (this.back !== NONE) this.#shift(this.back, this.from, reason);
  }

  #rowOf(replica: number): number {
    const model = this.#model;
    if (this.shift === 'replica') return model.rowOf(replica);
    return (model.partitionOf[replica]! * ROWS + Row.LEADERSHIP) * RESOURCES;
  }

  #mayShift(replica: number, broker: number): boolean {
    const model = this.#model;
    if (model.has(replica, Flag.PINNED)) return false;
    const partition = model.partitionOf[replica]!;
    const there = model.replicaOn(partition, broker);
    const { canLead, canReceive, state } = model.brokers[broker]!;
    if (this.shift === 'leader') return canLead && !model.has(there, Flag.PINNED | Flag.MUST_LEAVE | Flag.OUT_OF_SYNC);
    if (there !== NONE || !canReceive) return false;
    const { replicas, isr, offline } = model.partitions[partition]!;
    if (offline.includes(state.id)) return false;
    if (!model.isLeader(replica) || model.has(replica, Flag.MUST_LEAVE)) return true;
    return canLead && (isr.includes(state.id) || !replicas.includes(state.id));
  }

  #shift(replica: number, broker: number, reason: Reason): void {
    const model = this.#model;
    if (this.shift === 'replica') model.moveReplica(replica, broker, reason);
    else model.moveLeader(model.partitionOf[replica]!, broker, reason);
  }
}
