/** Creates the authorizer that `authorizer.class.name` configures. */
import { readFileSync } from 'node:fs';
import { type Clock, ConfigError, type LevelledLogger, messageOf } from '@skarab/base';
import type { BrokerConfig, OpaAuthorizerSettings } from '@skarab/config';
import { type AclsImage, StandardAuthorizer } from '@skarab/metadata';
import {
  AuditedAuthorizer,
  type Authorizer,
  allowAllAuthorizer,
  OpaAuthorizer,
  policyEndpoint,
} from '@skarab/security';
import type { MetricsRegistry } from '@skarab/telemetry';
import { opaMetrics } from '../metrics/opa-metrics.ts';

interface NodeAuthorizerDependencies {
  readonly config: BrokerConfig;
  /** Returns the current ACLs, or undefined until they are loaded. */
  readonly acls: () => AclsImage | undefined;
  readonly metrics: MetricsRegistry;
  readonly clock: Clock;
  readonly logger: LevelledLogger;
}

export function nodeAuthorizer(deps: NodeAuthorizerDependencies): Authorizer {
  const { config, acls, logger } = deps;
  if (config.get('authorizer.class.name') === '') return allowAllAuthorizer;
  const { superUsers, allowsWithoutAcl } = config.standardAuthorizer;
  const opa = config.opaAuthorizer;
  const authorizer =
    opa === undefined
      ? new StandardAuthorizer({ acls, superUsers, allowsWithoutAcl })
      : opaAuthorizer(deps, opa, superUsers);
  return new AuditedAuthorizer(authorizer, logger);
}

function opaAuthorizer(
  { metrics, clock, logger }: NodeAuthorizerDependencies,
  settings: OpaAuthorizerSettings,
  superUsers: ReadonlySet<string>,
): Authorizer {
  const { url, token, trustStore, hasMetrics } = settings;
  const store = trustStore && { bytes: readStore(trustStore.path), password: trustStore.password };
  return new OpaAuthorizer({
    ...settings,
    query: policyEndpoint({ url, token, trustStore: store }),
    superUsers,
    metrics: opaMetrics(hasMetrics ? metrics : undefined),
    clock,
    logger,
  });
}

/** @throws ConfigError */
function readStore(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw new ConfigError('opa.authorizer.truststore.path', path, messageOf(error));
  }
}
