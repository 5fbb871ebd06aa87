/**
 * Reads Java system properties from `KAFKA_OPTS`, so that the security-related ones also apply to Skarab's nodes, tools
 * and clients.
 *
 * Like Kafka's scripts, it splits the value at white space and does not interpret quotes.
 */

/** `env` are the environment variables of the process. */
export function systemProperties(env: Readonly<Record<string, string | undefined>>): ReadonlyMap<string, string> {
  const definitions = (env['KAFKA_OPTS'] ?? '').split(/\s+/).filter((word) => word.startsWith('-D'));
  return new Map(
    definitions.map((word) => {
      const [, name = '', value = ''] = /^-D([^=]*)=?(.*)$/.exec(word) ?? [];
      return [name, value];
    }),
  );
}
