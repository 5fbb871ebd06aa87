/**
 * Reads the trace exporter's settings from the standard OpenTelemetry environment variables.
 *
 * Source: https://opentelemetry.io/docs/specs/otel/configuration/sdk-environment-variables/ and …/protocol/exporter/
 */
import { hostname } from 'node:os';
import { unescape as decodePercents } from 'node:querystring';
import type { Logger } from '@skarab/base';
import type { TraceSettings } from '@skarab/telemetry/export';

type Environment = Readonly<Record<string, string | undefined>>;

const PREFIX = 'OTEL_EXPORTER_OTLP';
const PROTOCOL = 'http/protobuf';

/**
 * Reads the trace settings. `service` is the default of `service.name`. Returns undefined if no endpoint is set, or if
 * traces are switched off. Invalid settings are logged, and also switch traces off.
 */
export function traceSettings(env: Environment, logger: Logger, service = 'kafka'): TraceSettings | undefined {
  const exporters = (env['OTEL_TRACES_EXPORTER'] || 'otlp').split(',').map((name) => name.trim());
  if (env['OTEL_SDK_DISABLED']?.toLowerCase() === 'true' || !exporters.includes('otlp')) return undefined;
  const endpoint = endpointOf(env);
  if (endpoint === undefined) return undefined;

  const protocol = forTraces(env, 'PROTOCOL') ?? PROTOCOL;
  const url = URL.parse(endpoint);
  if (protocol !== PROTOCOL || url === null || !/^https?:$/.test(url.protocol)) {
    const reason = protocol === PROTOCOL ? 'the endpoint is no HTTP URL' : `the protocol ${protocol} is not supported`;
    logger.warn(
      { reason },
      `not exporting traces: set ${PREFIX}_TRACES_ENDPOINT and ${PREFIX}_TRACES_PROTOCOL=${PROTOCOL}`,
    );
    return undefined;
  }

  const headers = pairsIn(forTraces(env, 'HEADERS'));
  const invalid = Object.entries(headers).find((header) => !isValid(header));
  if (invalid !== undefined) {
    // Log only the header's name, because its value may be a secret.
    const reason = `the HTTP header ${JSON.stringify(invalid[0])} has an invalid name or value`;
    logger.warn({ reason }, `not exporting traces: set ${PREFIX}_HEADERS to NAME=VALUE,NAME=VALUE`);
    return undefined;
  }

  const resource = {
    'service.name': service,
    'host.name': hostname(),
    ...pairsIn(env['OTEL_RESOURCE_ATTRIBUTES']),
    ...(env['OTEL_SERVICE_NAME'] && { 'service.name': env['OTEL_SERVICE_NAME'] }),
  };
  return { url, headers, resource };
}

/**
 * Returns the collector's URL. The trace-specific endpoint is used as it is, whereas the general endpoint is a base
 * URL.
 */
function endpointOf(env: Environment): string | undefined {
  const own = env[`${PREFIX}_TRACES_ENDPOINT`];
  const common = env[`${PREFIX}_ENDPOINT`];
  return own || (common ? `${common.replace(/\/$/, '')}/v1/traces` : undefined);
}

/** Returns the value of an OpenTelemetry variable for traces. Empty variables count as unset. */
function forTraces(env: Environment, name: string): string | undefined {
  return env[`${PREFIX}_TRACES_${name}`] || env[`${PREFIX}_${name}`] || undefined;
}

/** Parses `key=value,key=value`, where values may contain percent-encoded characters. */
function pairsIn(text = ''): Record<string, string> {
  const pairs = text.split(',').flatMap((pair) => {
    const [, name, value] = /^\s*([^=]+?)\s*=\s*(.*?)\s*$/.exec(pair) ?? [];
    return name === undefined || value === undefined ? [] : [[name, decodePercents(value)]];
  });
  return Object.fromEntries(pairs);
}

function isValid(header: [name: string, value: string]): boolean {
  try {
    return new Headers([header]) !== undefined;
  } catch {
    return false;
  }
}
