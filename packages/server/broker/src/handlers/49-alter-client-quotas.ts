/**
 * AlterClientQuotas (49), versions 0-1: sets and removes quotas of users, client IDs and IP addresses (KIP-546,
 * KIP-612). The controller handles it.
 *
 * v1 flexible. All quotas are enforced: producer_byte_rate and consumer_byte_rate (KIP-13), request_percentage
 * (KIP-124), controller_mutation_rate (KIP-599), connection_creation_rate (KIP-612).
 */
import type { ControllerApi } from '@skarab/metadata';
import { defaultErrorMessage, newAlterClientQuotasResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const alterClientQuotasHandler = (controller: ControllerApi) =>
  controllerHandler(controller, 'alterClientQuotas', 'ALTER_CONFIGS', (request, errorCode, _context, errorMessage) =>
    newAlterClientQuotasResponse({
      entries: request.entries.map(({ entity }) => ({
        errorCode,
        errorMessage: errorMessage ?? defaultErrorMessage(errorCode),
        entity: entity.map(({ entityType, entityName }) => ({ entityType, entityName })),
      })),
    }),
  );
