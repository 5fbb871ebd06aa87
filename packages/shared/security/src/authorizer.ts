/**
 * The authorizer interface, which request handlers call before they act.
 * Source: org.apache.kafka.server.authorizer.Authorizer (KIP-504).
 */
import type { Principal } from './principal.ts';

export type AclOperation =
  | 'READ'
  | 'WRITE'
  | 'CREATE'
  | 'DELETE'
  | 'ALTER'
  | 'DESCRIBE'
  | 'CLUSTER_ACTION'
  | 'DESCRIBE_CONFIGS'
  | 'ALTER_CONFIGS'
  | 'IDEMPOTENT_WRITE'
  | 'CREATE_TOKENS'
  | 'DESCRIBE_TOKENS'
  | 'TWO_PHASE_COMMIT';

export type ResourceType = 'TOPIC' | 'GROUP' | 'CLUSTER' | 'TRANSACTIONAL_ID' | 'DELEGATION_TOKEN' | 'USER';

/** The name of the only resource of type CLUSTER. */
export const CLUSTER_NAME = 'kafka-cluster';

/**
 * Which decisions about an action belong in the audit log:
 * - `always`: all decisions.
 * - `if allowed`: only grants. Use it if the client can do without the permission, or did not ask for the resource.
 * - `never`: none. Use it if the decision only serves to describe the client's permissions.
 *
 * JVM Kafka's terms are logIfAllowed and logIfDenied.
 */
export type Audit = 'always' | 'if allowed' | 'never';

/**
 * The request as part of which a client performs an action. Some authorizers have policies that depend on the request,
 * and not only on the client.
 */
export interface RequestDetails {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  readonly listenerName: string;
  readonly securityProtocol: string;
  readonly connectionId: string;
  readonly clientSoftware: { readonly name: string; readonly version: string };
}

/** An operation on a resource that must be authorized. */
export interface Action {
  readonly principal: Principal;
  readonly host: string;
  readonly operation: AclOperation;
  readonly resourceType: ResourceType;
  readonly resourceName: string;
  readonly request: RequestDetails;
  readonly audit: Audit;
}

/** Whether an action is allowed. Only authorizers with `isRemote` return a promise, and it never rejects. */
export type AccessDecision = boolean | Promise<boolean>;

/**
 * Decides whether actions are allowed. Its methods must not block.
 *
 * @throws ApiError if they cannot decide yet.
 */
export interface Authorizer {
  authorize(action: Action): AccessDecision;
  /** Returns whether the action is allowed on at least one resource of the type (KIP-679). */
  authorizeByResourceType(action: Omit<Action, 'resourceName'>): AccessDecision;
  /** True if the authorizer asks another process, so that its methods may return promises. */
  readonly isRemote?: boolean;
  /** If set, ACL requests fail with SECURITY_DISABLED and this message. It is undefined if the authorizer uses ACLs. */
  readonly reasonAgainstAcls?: string | undefined;
}

/** Allows everything; for nodes without an authorizer. */
export const allowAllAuthorizer: Authorizer = {
  authorize: () => true,
  authorizeByResourceType: () => true,
  reasonAgainstAcls: 'No Authorizer is configured',
};
