/**
 * InitializeShareGroupState (83), version 0: creates the persisted state of share partitions, or replaces it when
 * offsets are altered (KIP-932).
 */
import { initializeShareGroupStateApi } from '@skarab/protocol';
import type { ShareCoordinatorHost } from '../coordinator/share-coordinator-host.ts';
import { shareStateHandler } from './share-state-handler.ts';

export const initializeShareGroupStateHandler = (shares: ShareCoordinatorHost) =>
  shareStateHandler(initializeShareGroupStateApi, 'initialize', shares);
