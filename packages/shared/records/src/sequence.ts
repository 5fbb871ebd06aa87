/**
 * Arithmetic of producer sequence numbers, which wrap from 2^31 - 1 to 0.
 *
 * Source: org.apache.kafka.common.record.internal.DefaultRecordBatch.
 */
const MAX_SEQUENCE = 0x7fffffff;

export function incrementSequence(sequence: number, increment: number): number {
  return sequence > MAX_SEQUENCE - increment ? increment - (MAX_SEQUENCE - sequence) - 1 : sequence + increment;
}

export function decrementSequence(sequence: number, decrement: number): number {
  return sequence < decrement ? MAX_SEQUENCE - (decrement - sequence) + 1 : sequence - decrement;
}
