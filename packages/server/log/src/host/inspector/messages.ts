/** The messages between the main thread and an inspector thread. Each request has one response, in order. */
import type { AppendOptions, InspectedBatch, ValidationFailure } from '@skarab/records';

/** The validation rules. The bytes of the batch accompany the message. */
export type InspectionRequest = AppendOptions;

/**
 * The validation result, accompanied by the new bytes if the batch was rebuilt. Null means that the main thread must
 * validate the batch.
 */
export type InspectionResponse = Omit<InspectedBatch, 'batch'> | ValidationFailure | null;
