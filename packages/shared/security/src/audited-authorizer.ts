/**
 * Writes the decisions of an authorizer to the audit log: denied actions at INFO, allowed actions at DEBUG.
 *
 * The logger has the name `authorizer`; `kafka.authorizer.logger` sets its level too. Checks that no client asked for,
 * such as those that filter a list, are not logged as denials.
 * Source: org.apache.kafka.metadata.authorizer.StandardAuthorizerData.logAuditMessage.
 */
import type { LevelledLogger } from '@skarab/base';
import { apiInfo } from '@skarab/protocol';
import type { AccessDecision, Action, Authorizer } from './authorizer.ts';
import { formatPrincipal } from './principal.ts';

const ANY_RESOURCE = '*';

export class AuditedAuthorizer implements Authorizer {
  readonly #inner: Authorizer;
  readonly #logger: LevelledLogger;

  constructor(inner: Authorizer, logger: LevelledLogger) {
    this.#inner = inner;
    this.#logger = logger.child({ component: 'authorizer' });
  }

  get reasonAgainstAcls(): string | undefined {
    return this.#inner.reasonAgainstAcls;
  }

  get isRemote(): boolean {
    return this.#inner.isRemote === true;
  }

  authorize(action: Action): AccessDecision {
    return this.#audited(this.#inner.authorize(action), action, action.resourceName);
  }

  authorizeByResourceType(action: Omit<Action, 'resourceName'>): AccessDecision {
    return this.#audited(this.#inner.authorizeByResourceType(action), action, ANY_RESOURCE);
  }

  #audited(decision: AccessDecision, action: Omit<Action, 'resourceName'>, resourceName: string): AccessDecision {
    if (typeof decision === 'boolean') this.#log(decision, action, resourceName);
    else void decision.then((isAllowed) => this.#log(isAllowed, action, resourceName));
    return decision;
  }

  #log(isAllowed: boolean, action: Omit<Action, 'resourceName'>, resourceName: string): void {
    if (action.audit === 'never' || (!isAllowed && action.audit === 'if allowed')) return;
    if (!this.#logger.allows(isAllowed ? 'DEBUG' : 'INFO')) return;
    const { principal, host, operation, resourceType, request } = action;
    const fields = {
      principal: formatPrincipal(principal),
      host,
      operation,
      resource: `${resourceType}:${resourceName}`,
      request: apiInfo(request.apiKey)?.name ?? request.apiKey,
    };
    if (isAllowed) this.#logger.debug(fields, 'allowed');
    else this.#logger.info(fields, 'denied');
  }
}
