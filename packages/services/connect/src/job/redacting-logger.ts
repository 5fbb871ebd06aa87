import { type LogFields, type Logger, stackOf } from '@skarab/base';
import { stringifyJson } from '@skarab/connector';

/**
 * Returns a logger that redacts secrets from messages and fields. It also converts all fields to primitives, so that
 * they can be sent to another thread.
 */
export function redactingLogger(inner: Logger, redact: (text: string) => string): Logger {
  const plain = (value: unknown): unknown => {
    if (value == null || typeof value === 'number' || typeof value === 'boolean') return value;
    if (value instanceof Error) return redact(stackOf(value));
    try {
      return redact(typeof value === 'object' ? stringifyJson(value) : String(value));
    } catch {
      return '[not printable]';
    }
  };

  const safe = (fields: LogFields): LogFields =>
    Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, plain(value)]));
  const at = (level: Exclude<keyof Logger, 'child'>) => (fields: LogFields, message: string) =>
    inner[level](safe(fields), redact(message));

  return {
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (fields) => redactingLogger(inner.child(safe(fields)), redact),
  };
}
