/** Finds invalid Kafka client properties during validation, before a task creates the client. */
import { ConfigError } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { parseSecurityConfigs } from '@skarab/config';
import type { Properties } from '@skarab/connector';
import { type ClientKind, knownToClients } from '../core/client-properties.ts';

/**
 * Matches the security properties. They are validated one by one, not as a set, because the connector may supply some
 * of them and the worker the rest.
 */
const SECURITY_PROPERTY = /^(ssl|sasl|security)\./;
const PROTOCOL = /^\s*(SASL_)?(PLAINTEXT|SSL)\s*$/i;

const kafkaWith = (properties: Properties): Kafka =>
  Kafka.fromProperties({ 'bootstrap.servers': 'localhost:9092', ...properties });

function checkSingleProperty(name: string, value: string): void {
  if (name === 'security.protocol' && !PROTOCOL.test(value))
    throw new ConfigError(name, value, 'must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL');
  if (SECURITY_PROPERTY.test(name)) parseSecurityConfigs(new Map([[name, value]]));
  else kafkaWith({ [name]: value });
}

/**
 * Validates the client properties in `given` on top of `inherited`, without opening a connection. Each error names its
 * property with `prefix`.
 */
export function clientErrors(
  kind: ClientKind,
  prefix: string,
  given: Properties,
  inherited: Properties = {},
): ConfigError[] {
  const errorsOf = (check: () => unknown): ConfigError[] => {
    try {
      check();
      return [];
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      const name = Kafka.propertyOf(error.option) ?? error.option;
      const text = error.message
        .replace(`configuration ${error.option}`, `configuration ${prefix}${name}`)
        .replace(/(?<= )[a-z]+[A-Z]\w+(?=[ ,]|$)/g, (option) => Kafka.propertyOf(option) ?? option);
      return [new ConfigError(prefix + name, error.value, '', text)];
    }
  };

  const own = Object.entries(knownToClients(given));
  const errors = own.flatMap(([name, value]) => errorsOf(() => checkSingleProperty(name, value)));
  if (own.length === 0 || errors.length > 0) return errors;

  const all = [...Object.entries(knownToClients(inherited)), ...own].filter(([name]) => !SECURITY_PROPERTY.test(name));
  const kafka = kafkaWith(Object.fromEntries(all));
  const create = { producer: () => kafka.producer(), consumer: () => kafka.consumer({}), admin: () => kafka.admin() }[
    kind
  ];
  return errorsOf(() =>
    create()
      .close()
      .catch(() => {}),
  );
}
