/**
 * ReadShareGroupState (84), version 0: returns the persisted state of share partitions to their new leader, and stores
 * that leader's epoch (KIP-932).
 */
import { readShareGroupStateApi } from '@skarab/protocol';
import type { ShareCoordinatorHost } from '../coordinator/share-coordinator-host.ts';
import { shareStateHandler } from './share-state-handler.ts';

export const readShareGroupStateHandler = (shares: ShareCoordinatorHost) =>
  shareStateHandler(readShareGroupStateApi, 'read', shares);
