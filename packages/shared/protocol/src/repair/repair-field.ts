/** The tagged field that carries the extensions for repairs. JVM Kafka ignores it. */
import type { TaggedField } from '../wire/values.ts';

/** Far above the tags that Kafka assigns, and next to the one of the load report. */
const TAG = 0x534c;

export interface Tagged {
  readonly unknownTaggedFields?: readonly TaggedField[];
}

export function withRepairField(data: Uint8Array = new Uint8Array(0)): { unknownTaggedFields: TaggedField[] } {
  return { unknownTaggedFields: [{ tag: TAG, data }] };
}

export function repairFieldOf({ unknownTaggedFields }: Tagged): Uint8Array | undefined {
  return unknownTaggedFields?.find(({ tag }) => tag === TAG)?.data;
}
