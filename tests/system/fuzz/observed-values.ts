/**
 * Values that a node assigns, such as topic IDs, epochs and member IDs.
 *
 * A generated request refers to such a value indirectly, for example as "the last topicId but one", so that it can be
 * replayed on another cluster. The reference is resolved when the request is sent.
 */
import { ZERO_UUID } from '@skarab/base';

/** A reference to a value from an earlier response. */
export class ValueReference {
  readonly name: string;
  /** 0 is the latest value. */
  readonly back: number;
  /** The field's type in Kafka's schemas. */
  readonly type: string;

  constructor(name: string, back: number, type: string) {
    this.name = name;
    this.back = back;
    this.type = type;
  }
}

/** Maps fields of requests to the fields of responses that contain their values. */
const NAMES: Readonly<Record<string, string>> = {
  generationIdOrMemberEpoch: 'memberEpoch',
  currentLeaderEpoch: 'leaderEpoch',
  v3AndBelowProducerId: 'producerId',
  v3AndBelowProducerEpoch: 'producerEpoch',
  v3AndBelowTransactionalId: 'transactionalId',
  path: 'logDir',
  endOffset: 'highWatermark',
  fetchOffset: 'highWatermark',
  voterDirectoryId: 'replicaDirectoryId',
  candidateDirectoryId: 'replicaDirectoryId',
  epoch: 'leaderEpoch',
};

const KEPT = new Set([
  ...Object.values(NAMES),
  'topicId',
  'memberId',
  'generationId',
  'sessionId',
  'brokerEpoch',
  'partitionEpoch',
  'replicaDirectoryId',
  'clientInstanceId',
  'subscriptionId',
  'clusterId',
  'logStartOffset',
  'baseOffset',
  'stateEpoch',
]);
const MAX_BACK = 8;
/** Elements of an array that are searched for values. */
const MAX_ELEMENTS = 4;

export const observedName = (field: string): string | undefined => {
  const name = NAMES[field] ?? field;
  return KEPT.has(name) ? name : undefined;
};

/** The latest values from responses. */
export class ObservedValues {
  readonly #values = new Map<string, unknown[]>();
  readonly #hidden = new Set<unknown>();

  /** Removes a value and never returns it again. */
  hide(value: unknown): void {
    this.#hidden.add(value);
    for (const [name, values] of this.#values) {
      this.#values.set(
        name,
        values.filter((each) => each !== value),
      );
    }
  }

  /** Collects values from a response. */
  collect(value: unknown, depth = 0): void {
    if (depth > 6 || value === null || typeof value !== 'object' || value instanceof Uint8Array) return;
    if (Array.isArray(value)) {
      for (const each of value.slice(0, MAX_ELEMENTS)) this.collect(each, depth + 1);
      return;
    }
    for (const [name, each] of Object.entries(value)) {
      if (typeof each === 'object') this.collect(each, depth + 1);
      else if (KEPT.has(name)) this.#keep(name, each);
    }
  }

  #keep(name: string, value: unknown): void {
    const values = this.#values.get(name) ?? [];
    if (this.#hidden.has(value) || values.includes(value)) return;
    this.#values.set(name, [value, ...values].slice(0, MAX_BACK));
  }

  /** Resolves a reference; returns zero or an empty value of its type if none was observed. */
  find({ name, back, type }: ValueReference): unknown {
    const empty = type === 'int64' ? 0n : type === 'string' ? '' : type === 'uuid' ? ZERO_UUID : 0;
    const values = (this.#values.get(name) ?? []).filter((value) => typeof value === typeof empty);
    return values.length === 0 ? empty : values[back % values.length];
  }
}
