/** Reads the denials in the audit log of a broker, in the format of Skarab or of JVM Kafka. */
import { readFileSync } from 'node:fs';

const SKARAB =
  /denied principal=\S+ host=\S+ operation=(?<operation>\S+) resource=(?<type>\w+):(?<name>\S+) request=(?<request>\w+)/;
const JVM =
  /is Denied operation = (?<operation>\S+) from host = \S+ on resource = (?<type>\w+):LITERAL:(?<name>\S+) for request = (?<request>\w+)/;
const TOKEN_ID = /^[\w-]{22}$/;
/** Its denial only marks the end of a script. */
export const LAST_TOPIC = 'end-of-the-script';

/** Returns the denied operations as `WRITE TOPIC:t`, by API. */
export function denialsIn(logFile: string): ReadonlyMap<string, readonly string[]> {
  const denials = new Map<string, Set<string>>();
  for (const line of readFileSync(logFile, 'utf8').split('\n')) {
    const { operation, type = '', name = '', request = '' } = (SKARAB.exec(line) ?? JVM.exec(line))?.groups ?? {};
    if (operation === undefined || name === LAST_TOPIC) continue;
    const resourceType = type.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase();
    const denial = `${operation} ${resourceType}:${name.replace(TOKEN_ID, '<token>')}`;
    denials.set(request, (denials.get(request) ?? new Set()).add(denial));
  }
  return new Map([...denials].sort().map(([request, found]) => [request, [...found].sort()]));
}
