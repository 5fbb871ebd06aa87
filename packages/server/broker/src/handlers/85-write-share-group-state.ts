/**
 * WriteShareGroupState (85), versions 0-1: updates the persisted state of share partitions (KIP-932).
 *
 * v1 KIP-1226 number of completed deliveries.
 */
import { writeShareGroupStateApi } from '@skarab/protocol';
import type { ShareCoordinatorHost } from '../coordinator/share-coordinator-host.ts';
import { shareStateHandler } from './share-state-handler.ts';

export const writeShareGroupStateHandler = (shares: ShareCoordinatorHost) =>
  shareStateHandler(writeShareGroupStateApi, 'write', shares);
