/**
 * Subject-level authorization rules, read from a property file:
 *
 * ```
 *  admin = *:*
 *  orders-service = Read:*, Write:orders-*
 *  * = Read:public-*
 * ```
 * Each line has a user name, or `*` for all callers, and the operations that they may perform. Everything else is
 * denied.
 */

import { type Clock, ConfigError, type Logger } from '@skarab/base';
import { parseProperties } from '@skarab/config';
import type { Caller } from '@skarab/http';
import { ReloadedFile } from '@skarab/security';
import { SUBJECT_OPERATIONS, type SubjectAccess, type SubjectOperation } from '../core/api/subject-access.ts';
import { accessSettings } from '../registry-settings.ts';

interface Permission {
  /** The permitted operation, or `*` for all operations. */
  readonly operation: SubjectOperation | '*';
  /** The name of a subject, or a prefix followed by `*`. */
  readonly pattern: string;
}

const OPTION = accessSettings.accessFile.kafkaName;
const ANY = '*';

export class AccessRules {
  readonly #rules: ReloadedFile<ReadonlyMap<string, readonly Permission[]>>;

  /**
   * Reads the file, and reloads it when it changes.
   *
   * @throws ConfigError
   */
  constructor(path: string, clock: Clock, logger: Logger) {
    this.#rules = new ReloadedFile({ option: OPTION, path, parse: parseRules, clock, logger });
  }

  accessOf({ principal }: Caller): SubjectAccess {
    const rules = this.#rules.current;
    const permissions = [...(rules.get(principal.name) ?? []), ...(rules.get(ANY) ?? [])];
    return (operation, subject) =>
      permissions.some(
        (one) => (one.operation === ANY || one.operation === operation) && matches(one.pattern, subject),
      );
  }
}

function matches(pattern: string, subject: string): boolean {
  return pattern.endsWith(ANY) ? subject.startsWith(pattern.slice(0, -1)) : subject === pattern;
}

function parseRules(text: string): ReadonlyMap<string, readonly Permission[]> {
  const rules = new Map<string, readonly Permission[]>();
  for (const [user, value] of parseProperties(text))
    rules.set(
      user,
      value.split(',').map((part) => parsePermission(user, part.trim())),
    );
  return rules;
}

function parsePermission(user: string, text: string): Permission {
  const [, name, pattern] = /^(\*|\w+):(.+)$/.exec(text) ?? [];
  const operation = ([ANY, ...SUBJECT_OPERATIONS] as const).find((known) => known === name);
  if (operation !== undefined && pattern !== undefined) return { operation, pattern };
  const expected = `expected OPERATION:SUBJECTS, such as Read:orders-*, with * or one of ${SUBJECT_OPERATIONS.join(', ')}`;
  const reason = `the user ${user} has the invalid permission \`${text}\`: ${expected}`;
  throw new ConfigError(OPTION, text, reason, reason);
}
