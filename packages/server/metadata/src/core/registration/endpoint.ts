/**
 * Registered listeners of brokers and controllers.
 *
 * Source: org.apache.kafka.common.Endpoint, org.apache.kafka.common.security.auth.SecurityProtocol.
 */

export interface RegisteredEndpoint {
  readonly name: string;
  readonly host: string;
  /** 0 to 65535. */
  readonly port: number;
  /** 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL. */
  readonly securityProtocol: number;
}

/** Copies only the endpoint fields of a struct. */
export function endpointOf(fields: RegisteredEndpoint): RegisteredEndpoint {
  const { name, host, port, securityProtocol } = fields;
  return { name, host, port, securityProtocol };
}
