/**
 * ReadShareGroupStateSummary (87), versions 0-1: returns the start offsets of share partitions (KIP-932).
 *
 * v1 KIP-1226 number of completed deliveries.
 */
import { readShareGroupStateSummaryApi } from '@skarab/protocol';
import type { ShareCoordinatorHost } from '../coordinator/share-coordinator-host.ts';
import { shareStateHandler } from './share-state-handler.ts';

export const readShareGroupStateSummaryHandler = (shares: ShareCoordinatorHost) =>
  shareStateHandler(readShareGroupStateSummaryApi, 'readSummary', shares);
