/**
 * Logs each completed request at DEBUG, like `kafka.request.logger`. Unlike JVM Kafka, it leaves out the request and
 * response bodies, which can contain secrets and records.
 */
import { LevelledLogger, type Logger } from '@skarab/base';
import { apiInfo } from '@skarab/protocol';
import { formatPrincipal } from '@skarab/security';
import type { RequestContext } from './request-context.ts';

export class RequestLog {
  readonly #logger: LevelledLogger;

  constructor(logger: Logger) {
    this.#logger = LevelledLogger.over(logger).child({ component: 'requests' });
  }

  onCompleted(context: RequestContext, elapsedMs: number): void {
    if (!this.#logger.allows('DEBUG')) return;
    const { apiKey, apiVersion, correlationId, clientId, principal, host, connection, frameBytes } = context;
    const fields = {
      request: apiInfo(apiKey)?.name ?? apiKey,
      version: apiVersion,
      correlationId,
      clientId,
      principal: formatPrincipal(principal),
      host,
      listener: connection.listenerName,
      bytes: frameBytes,
      totalMs: Number(elapsedMs.toFixed(3)),
    };
    this.#logger.debug(fields, 'completed request');
  }
}
