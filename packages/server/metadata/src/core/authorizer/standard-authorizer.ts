/**
 * Authorizes by the ACLs in the metadata log.
 *
 * An ACL that denies an operation takes precedence over ACLs that allow it. A resource without any ACL follows the
 * configured default. If a resource has ACLs but none of them allows the operation, the operation is denied.
 * Source: org.apache.kafka.metadata.authorizer.StandardAuthorizer, StandardAuthorizerData; KIP-801, KIP-679, KIP-1276.
 */
import { ApiError, ErrorCode } from '@skarab/protocol';
import { type Action, type Authorizer, aclNames, formatPrincipal } from '@skarab/security';
import type { AclsImage, StandardAcl } from '../image/acls-image.ts';
import { AclIndex, WILDCARD } from './acl-index.ts';

const { OPERATIONS, RESOURCE_TYPES } = aclNames;

interface StandardAuthorizerOptions {
  /**
   * The current ACLs; undefined until they are loaded. Until then only super users are authorized, and other requests
   * fail.
   */
  readonly acls: () => AclsImage | undefined;
  /** The principals in `super.users`, each in the form `User:alice`. */
  readonly superUsers: ReadonlySet<string>;
  /** `allow.everyone.if.no.acl.found`. */
  readonly allowsWithoutAcl: boolean;
}

const ALL = OPERATIONS.indexOf('ALL');
const DENY = 2;
const LITERAL = 3;
const ANY_USER = 'User:*';
const NO_RESOURCE = 'hardcode';

/**
 * Maps an operation to the operations that imply it. For example, permission to READ implies permission to DESCRIBE.
 */
const IMPLYING: Readonly<Record<string, readonly string[]>> = {
  DESCRIBE: ['READ', 'WRITE', 'DELETE', 'ALTER'],
  DESCRIBE_CONFIGS: ['ALTER_CONFIGS'],
};

export class StandardAuthorizer implements Authorizer {
  readonly #options: StandardAuthorizerOptions;
  #index: AclIndex | undefined;

  constructor(options: StandardAuthorizerOptions) {
    this.#options = options;
  }

  authorize(action: Action): boolean {
    const { superUsers, allowsWithoutAcl } = this.#options;
    if (superUsers.has(formatPrincipal(action.principal))) return true;
    const index = this.#currentIndex();
    // Fail with an error other than an authorization failure, because a JVM node shuts down if its raft client gets
    // CLUSTER_AUTHORIZATION_FAILED.
    if (index === undefined) throw new ApiError(ErrorCode.UNKNOWN_SERVER_ERROR, 'the ACLs are not loaded yet');
    let isMentioned = false;
    let isAllowed = false;
    for (const acl of index.about(RESOURCE_TYPES.indexOf(action.resourceType), action.resourceName)) {
      isMentioned = true;
      if (!isAbout(index, acl, action)) continue;
      if (acl.permissionType === DENY) {
        if (isOperation(acl, action.operation)) return false;
      } else if (isOperation(acl, action.operation) || implies(acl, action.operation)) isAllowed = true;
    }
    return isMentioned ? isAllowed : allowsWithoutAcl;
  }

  authorizeByResourceType(action: Omit<Action, 'resourceName'>): boolean {
    if (this.authorize({ ...action, resourceName: NO_RESOURCE })) return true;
    const index = this.#currentIndex();
    if (index === undefined) return false;
    const acls = index
      .ofType(RESOURCE_TYPES.indexOf(action.resourceType))
      .filter((acl) => isAbout(index, acl, action) && isOperation(acl, action.operation));
    const denied = acls.filter(({ permissionType }) => permissionType === DENY);
    if (denied.some(isForAll)) return false;
    return acls.some(
      (acl) => acl.permissionType !== DENY && (isForAll(acl) || !denied.some((other) => covers(other, acl))),
    );
  }

  #currentIndex(): AclIndex | undefined {
    const image = this.#options.acls();
    if (this.#index?.image !== image) this.#index = image === undefined ? undefined : new AclIndex(image);
    return this.#index;
  }
}

function isAbout(index: AclIndex, acl: StandardAcl, { principal, host }: Omit<Action, 'resourceName'>): boolean {
  return (acl.principal === ANY_USER || acl.principal === formatPrincipal(principal)) && index.matchesHost(acl, host);
}

function isOperation({ operation }: StandardAcl, requested: string): boolean {
  return operation === ALL || OPERATIONS[operation] === requested;
}

function implies({ operation }: StandardAcl, requested: string): boolean {
  return IMPLYING[requested]?.includes(OPERATIONS[operation] ?? '') ?? false;
}

function isForAll({ patternType, resourceName }: StandardAcl): boolean {
  return patternType === LITERAL && resourceName === WILDCARD;
}

/** Whether `other` matches every resource that `acl` matches. */
function covers(other: StandardAcl, acl: StandardAcl): boolean {
  if (other.patternType !== LITERAL) return acl.resourceName.startsWith(other.resourceName);
  return acl.patternType === LITERAL && other.resourceName === acl.resourceName;
}
