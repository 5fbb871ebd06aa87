/**
 * DeleteShareGroupState (86), version 0: deletes the persisted state of share partitions (KIP-932).
 */
import { deleteShareGroupStateApi } from '@skarab/protocol';
import type { ShareCoordinatorHost } from '../coordinator/share-coordinator-host.ts';
import { shareStateHandler } from './share-state-handler.ts';

export const deleteShareGroupStateHandler = (shares: ShareCoordinatorHost) =>
  shareStateHandler(deleteShareGroupStateApi, 'delete', shares);
