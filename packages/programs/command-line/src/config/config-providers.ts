/** The configuration providers of server.properties files: Kafka's own, and those of Strimzi. */
import { type ConfigProviderFactory, kafkaProviders } from '@skarab/config';
import type { Environment } from '../options/environment.ts';
import { kubernetesProvider } from './kubernetes-provider.ts';

const STRIMZI = 'io.strimzi.kafka.Kubernetes';

/**
 * Returns a factory that creates a provider from its class name. The providers read environment variables from `env`.
 */
export function configProviders(env: Environment): ConfigProviderFactory {
  const kafka = kafkaProviders(env);
  return (className, parameters) => {
    switch (className) {
      case `${STRIMZI}SecretConfigProvider`:
        return kubernetesProvider('Secret', env, parameters.get('separator'));
      case `${STRIMZI}ConfigMapConfigProvider`:
        return kubernetesProvider('ConfigMap', env, parameters.get('separator'));
      default:
        return kafka(className, parameters);
    }
  };
}
