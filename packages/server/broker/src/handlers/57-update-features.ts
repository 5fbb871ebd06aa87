/**
 * UpdateFeatures (57), versions 0-2: changes finalized feature levels (KIP-584, KIP-778, KIP-1022). The controller
 * handles it.
 *
 * v1 upgrade types and validateOnly.
 */
import type { ControllerApi } from '@skarab/metadata';
import { newUpdateFeaturesResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const updateFeaturesHandler = (controller: ControllerApi) =>
  controllerHandler(controller, 'updateFeatures', 'ALTER', (_request, errorCode, _context, errorMessage) =>
    newUpdateFeaturesResponse({ errorCode, errorMessage }),
  );
