/**
 * Reads Java's system properties from `KAFKA_OPTS`, so that those which configure security take effect here too: for nodes, tools and clients.
 *
 * Like Kafka's scripts, splits the text at white space and knows no quotes.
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
