/** Reads the connector configuration files of a standalone worker. Source: ConnectStandalone. */
import { readFileSync } from 'node:fs';
import { ConfigError } from '@skarab/base';
import { parseProperties } from '@skarab/config';
import { check } from '@skarab/http/api';
import type { InitialConnector } from './connect-server.ts';
import { codeOf } from './core/connect-error.ts';
import { GIVEN_CONFIG, NEW_CONNECTOR } from './rest/api-schemas.ts';
import { parseConfigJson } from './rest/api-style.ts';
import { withoutNulls } from './rest/connector-routes.ts';

/**
 * Reads a connector file, which may be Java properties, a JSON configuration, or the JSON body of `POST /connectors`.
 *
 * @throws ConfigError
 */
export function readConnectorFile(path: string, defaultName?: string): InitialConnector {
  const fileError = ({ message }: { message: string }): Error =>
    new ConfigError(path, null, '', `Connector configuration at '${path}' ${message}`);
  let content: unknown;

  try {
    const text = readFileSync(path, 'utf8');
    content = text.trimStart().startsWith('{') ? parseConfigJson(text) : Object.fromEntries(parseProperties(text));
  } catch (error) {
    throw fileError({
      message: error instanceof SyntaxError ? 'is not valid JSON' : `cannot be read: ${codeOf(error)}`,
    });
  }

  const invalidError = ({ message }: { message: string }): Error => fileError({ message: `is invalid: ${message}` });
  const isRequest = typeof (content as { config?: unknown }).config === 'object';
  const request = check(
    NEW_CONNECTOR,
    isRequest ? content : { config: check(GIVEN_CONFIG, content, invalidError) },
    invalidError,
  );
  const name = request.name ?? request.config['name'] ?? defaultName;
  if (name == null) throw fileError({ message: "is missing the mandatory 'name' configuration" });

  return {
    name,
    config: withoutNulls(request.config),
    target: request.initial_state === 'RUNNING' ? 'STARTED' : request.initial_state,
  };
}
