/** The context of a request: client, connection, API version, authorization. */
import type { Clock, Logger } from '@skarab/base';
import type { PeerConnection } from '@skarab/network';
import {
  type AclOperation,
  type Action,
  type Audit,
  type Authorizer,
  CLUSTER_NAME,
  type Principal,
  type RequestDetails,
  type ResourceType,
} from '@skarab/security';
import { DecisionPending, RequestDecisions } from './request-decisions.ts';

/** The original client of a request that another node has forwarded in an Envelope request. */
interface ForwardedPeer {
  readonly principal: Principal;
  readonly host: string;
}

export class RequestContext implements RequestDetails {
  readonly connection: PeerConnection;
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  /** Size of the request with its header. */
  readonly frameBytes: number;
  /** True for requests of a `LocalClient`, which are exempt from quotas. */
  readonly isLocal: boolean;
  /** Wall-clock time at which handling began. */
  readonly nowMs: number;
  readonly clock: Clock;
  /** Logs failures that are not the client's fault. */
  readonly logger: Logger;
  readonly #authorizer: Authorizer;
  /** The remote authorizer's decisions about this request. Undefined if the authorizer is local. */
  readonly #decisions: RequestDecisions | undefined;
  readonly #forwarded: ForwardedPeer | undefined;
  #lastAction: Action | undefined;
  #isLastAllowed = false;

  constructor(
    connection: PeerConnection,
    header: {
      readonly apiKey: number;
      readonly apiVersion: number;
      readonly correlationId: number;
      readonly clientId: string | null;
      readonly frameBytes: number;
      readonly isLocal?: boolean;
    },
    authorizer: Authorizer,
    clock: Clock,
    logger: Logger,
    forwarded?: ForwardedPeer,
  ) {
    this.connection = connection;
    this.apiKey = header.apiKey;
    this.apiVersion = header.apiVersion;
    this.correlationId = header.correlationId;

    this.clientId = header.clientId;
    this.frameBytes = header.frameBytes;
    this.isLocal = header.isLocal === true;
    this.clock = clock;
    this.nowMs = clock.nowMs();
    this.logger = logger;
    this.#decisions = authorizer.isRemote === true ? new RequestDecisions(authorizer) : undefined;
    this.#authorizer = this.#decisions ?? authorizer;
    this.#forwarded = forwarded;
  }

  /** The client's address. */
  get host(): string {
    return this.#forwarded?.host ?? this.connection.remoteAddress;
  }

  get principal(): Principal {
    return this.#forwarded?.principal ?? this.connection.principal;
  }

  /** True if another node forwarded the request in an envelope. */
  get isForwarded(): boolean {
    return this.#forwarded !== undefined;
  }

  get listenerName(): string {
    return this.connection.listenerName;
  }

  get connectionId(): string {
    return this.connection.id;
  }

  get clientSoftware(): { readonly name: string; readonly version: string } {
    return this.connection.clientSoftware;
  }

  get securityProtocol(): string {
    const { sasl, tls } = this.connection;
    const transport = tls === undefined ? 'PLAINTEXT' : 'SSL';
    return sasl === undefined ? transport : `SASL_${transport}`;
  }

  /**
   * True if the client is authorized for `operation` on the named resource. Handlers may call this method for each
   * partition of a topic, because the authorizer is asked only once per resource.
   *
   * @throws DecisionPending if a remote authorizer has not decided yet. The handler is then run again, so it must
   * authorize before it changes anything.
   */
  isAuthorized(
    operation: AclOperation,
    resourceType: ResourceType,
    resourceName: string,
    audit: Audit = 'always',
  ): boolean {
    const last = this.#lastAction;
    if (
      last?.resourceName === resourceName &&
      last.operation === operation &&
      last.resourceType === resourceType &&
      last.audit === audit
    )
      return this.#isLastAllowed;

    const action = this.#action(operation, resourceType, resourceName, audit);
    const isAllowed = this.#authorizer.authorize(action) === true;
    this.#lastAction = action;
    this.#isLastAllowed = isAllowed;
    return isAllowed;
  }

  #action(operation: AclOperation, resourceType: ResourceType, resourceName: string, audit: Audit): Action {
    const { principal, host } = this;
    return { principal, host, operation, resourceType, resourceName, request: this, audit };
  }

  /** True if the authorizer is remote, so that its decisions may be asynchronous. */
  get isRemotelyAuthorized(): boolean {
    return this.#decisions !== undefined;
  }

  /**
   * Requests authorization decisions for many resources at once. Returns undefined if all decisions are already known,
   * which is always the case with a local authorizer. A handler that must not be run twice awaits the returned promise,
   * and can then authorize without getting `DecisionPending`.
   */
  whenDecided(
    operation: AclOperation,
    resourceType: ResourceType,
    names: () => Iterable<string>,
    audit: Audit = 'always',
  ): Promise<void> | undefined {
    const decisions = this.#decisions;
    if (decisions === undefined) return undefined;
    const pending: Promise<void>[] = [];
    for (const name of names()) {
      const decided = decisions.whenDecided(this.#action(operation, resourceType, name, audit));
      if (decided !== undefined) pending.push(decided);
    }
    return pending.length < 2 ? pending[0] : Promise.all(pending).then(() => {});
  }

  /**
   * Like `whenDecided`, but throws instead of returning a promise. Use it in handlers that can safely be run again.
   *
   * @throws DecisionPending if any decision is not known yet.
   */
  needDecisions(...resources: Parameters<RequestContext['whenDecided']>): void {
    const decided = this.whenDecided(...resources);
    if (decided !== undefined) throw new DecisionPending(decided);
  }

  /** Returns the names of the resources that the client is authorized for. */
  authorizedAmong(operation: AclOperation, resourceType: ResourceType, names: readonly string[]): ReadonlySet<string> {
    this.needDecisions(operation, resourceType, () => names);
    return new Set([...new Set(names)].filter((name) => this.isAuthorized(operation, resourceType, name)));
  }

  /** True if the client is authorized for `operation` on at least one resource of the type. */
  isAuthorizedForAny(operation: AclOperation, resourceType: ResourceType): boolean {
    const { principal, host } = this;
    const action = { principal, host, operation, resourceType, request: this, audit: 'always' } as const;
    return this.#authorizer.authorizeByResourceType(action) === true;
  }

  /** True if the client is authorized for `operation` on the cluster. */
  isAuthorizedForCluster(operation: AclOperation, audit: Audit = 'always'): boolean {
    return this.isAuthorized(operation, 'CLUSTER', CLUSTER_NAME, audit);
  }
}
