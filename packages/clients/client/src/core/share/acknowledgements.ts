import type { AcknowledgeType } from './share-record.ts';

/** A range of acknowledged offsets, in the form that ShareFetch and ShareAcknowledge requests use. */
export interface AcknowledgementBatch {
  readonly firstOffset: bigint;
  readonly lastOffset: bigint;
  readonly acknowledgeTypes: number[];
}

/** Groups consecutive offsets that have the same acknowledgement type into batches. */
export function acknowledgementBatches(types: ReadonlyMap<number, AcknowledgeType>): AcknowledgementBatch[] {
  const batches: { first: number; last: number; type: AcknowledgeType }[] = [];
  for (const [offset, type] of [...types].sort(([a], [b]) => a - b)) {
    const batch = batches.at(-1);
    if (batch?.last === offset - 1 && batch.type === type) batch.last = offset;
    else batches.push({ first: offset, last: offset, type });
  }
  return batches.map(({ first, last, type }) => ({
    firstOffset: BigInt(first),
    lastOffset: BigInt(last),
    acknowledgeTypes: [type],
  }));
}
