/**
 * Kafka clients that act in the name of a service's callers, so that the cluster's ACLs decide what each caller may do.
 */
export type { CallerClient } from './caller-client.ts';
export {
  CallerClients,
  type CallerClientsOptions,
  type PasswordMechanism,
  type RenewableCredentials,
} from './caller-clients.ts';
export type { TokenMechanism } from './caller-tokens.ts';
export { hasFreeSlot } from './reserved-slots.ts';
