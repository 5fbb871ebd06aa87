/** Warns about environment settings that only a JVM understands, and suggests what to use instead. */
import type { Environment } from '@skarab/command-line';

const heap = 'the heap needs no size here; queued.max.request.bytes limits the memory for requests';
const jmx = 'there is no JMX; set SKARAB_METRICS_ADDR=HOST:PORT, where Prometheus finds the same metrics';
const log4j = 'there is no Log4j; change log levels with kafka-configs.sh --entity-type broker-loggers';
const tuning = 'there is no JVM to tune';

const ADVICE: Readonly<Record<string, string>> = {
  KAFKA_HEAP_OPTS: heap,
  KAFKA_JVM_PERFORMANCE_OPTS: tuning,
  KAFKA_LOG4J_OPTS: log4j,
  JMX_PORT: jmx,
  KAFKA_JMX_PORT: jmx,
};

/** Matches the JVM options in `KAFKA_OPTS` that Skarab honours. */
const EFFECTIVE =
  /^-D(?:java\.security\.(?:auth\.login\.config|krb5\.(?:conf|realm|kdc))|org\.apache\.kafka\.(?:sasl\.oauthbearer\.allowed\.(?:urls|files)|automatic\.config\.providers))$/;

/** Pairs of a pattern and advice. The pattern matches the beginning of a JVM option that has no effect in Skarab. */
const OPTION_ADVICE: readonly (readonly [RegExp, string])[] = [
  [/^-javaagent/, 'agents cannot be loaded; instead of the JMX exporter, set SKARAB_METRICS_ADDR=HOST:PORT'],
  [/^-Dcom\.sun\.management\.|^-Djava\.rmi\./, jmx],
  [/^-Djavax\.net\.ssl\./, 'set ssl.truststore.location and ssl.keystore.location, or NODE_EXTRA_CA_CERTS=FILE.pem'],
  [/^-Dlog4j/, log4j],
  [/^-Xm/, heap],
  [/^-X/, tuning],
];

/** Returns a warning for each JVM-only setting in the environment. */
export function jvmSettings(env: Environment): string[] {
  const variables = Object.entries(ADVICE)
    .filter(([name]) => (env[name] ?? '') !== '')
    .map(([name, advice]) => `${name} has no effect: ${advice}`);
  return [...variables, ...ignoredOptions(env['KAFKA_OPTS'] ?? '')];
}

/** Returns a warning for each ignored JVM option. The warning omits the option's value, which may be secret. */
function ignoredOptions(options: string): string[] {
  const names = new Set(options.match(/(?<!\S)-(?:XX:)?[^\s=:]+/g));
  return [...names]
    .filter((name) => !EFFECTIVE.test(name))
    .map((name) => {
      const advice = OPTION_ADVICE.find(([pattern]) => pattern.test(name))?.[1] ?? 'only a JVM understands it';
      return `${name} in KAFKA_OPTS has no effect: ${advice}`;
    });
}
