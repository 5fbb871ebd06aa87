/** The messages between the main thread and an inspector thread. Each request has one response, in order. */
import type { AppendOptions, InspectedBatch, ValidationFailure } from '@skarab/records';

/** Comes with the bytes of the batch. */
export type InspectionRequest = AppendOptions;

/** Comes with the new bytes if the batch was rebuilt. It is null if the main thread has to validate the batch. */
export type InspectionResponse = Omit<InspectedBatch, 'batch'> | ValidationFailure | null;
