/** The OAUTHBEARER settings of one listener. A setting with the listener's prefix overrides the node's setting. */
import type { BrokerConfig } from '@skarab/config';
import { type LoginModule, OAuthConfigs } from '@skarab/security';
import type { LoginContexts } from './login-contexts.ts';

export const OAUTHBEARER = 'OAUTHBEARER';

export function listenerOAuth(
  config: BrokerConfig,
  listener: string,
  module: LoginModule | undefined,
  { systemProperties }: LoginContexts,
): OAuthConfigs {
  const own = config.forListener(listener);
  return new OAuthConfigs((name) => own.getForMechanism(OAUTHBEARER, name) ?? config.get(name), module, {
    systemProperties,
    needsAllowlists: true,
  });
}
