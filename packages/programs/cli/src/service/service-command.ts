/**
 * Implements the command that runs a service, such as `skarab gateway`. The service runs until a signal arrives or it
 * fails.
 */

import { type Logger, systemClock } from '@skarab/base';
import {
  type Command,
  type OptionValues,
  type ProgramContext,
  parseOptions,
  parseWithOperands,
  withoutServiceLinks,
} from '@skarab/command-line';
import type { Service } from '@skarab/service';
import { type LoadableService, startService } from '@skarab/service/start';
import { parseAddress } from '../commands/node-options.ts';
import { logFileOption, loggingOptions, logOutput, openLogger } from '../logging/logging-options.ts';
import { serve } from './serve.ts';

function optionsOf({ options, defaultPort }: LoadableService) {
  return {
    config: { value: 'FILE', help: 'A property file; options override it.' },
    'bootstrap-server': { value: 'HOST:PORT,…', help: 'The Kafka cluster; localhost:9092 unless the file sets it.' },
    ...options,
    'listen-addr': {
      value: 'HOST:PORT',
      help: `Address to listen on; 127.0.0.1:${defaultPort} unless the file sets it. Port 0 selects a free port.`,
    },
    'advertised-host': {
      value: 'HOST',
      help: 'Host by which other machines reach this node, if it differs from --listen-addr.',
    },
    ...loggingOptions,
    ...logFileOption,
  } as const;
}

type Values = OptionValues<ReturnType<typeof optionsOf>>;

export function serviceCommand(definition: LoadableService): Command {
  const options = optionsOf(definition);

  return {
    ...definition.help,
    name: `skarab ${definition.name}`,
    usage: definition.operands === undefined ? '[options]' : `[options] [FILE ${definition.operands}]`,
    options,
    run: async (context) => {
      const { args, env } = context;
      const { values, operands } =
        definition.operands === undefined
          ? { values: parseOptions(options, args, env), operands: [] }
          : parseWithOperands(options, args, env);
      const config = values.config ?? operands.shift();
      const logger = await openLogger(values, logOutput(values, context));
      return serve(
        definition.title,
        () => start(definition, { ...values, config }, operands, env, logger),
        context,
        logger,
      );
    },
  };
}

async function start(
  definition: LoadableService,
  values: Values,
  operands: readonly string[],
  env: ProgramContext['env'],
  logger: Logger,
): Promise<Service> {
  const [{ readClientProperties }, { serviceTraces }] = await Promise.all([
    import('@skarab/command-line/client-properties'),
    import('./service-traces.ts'),
  ]);
  const traces = serviceTraces(definition.traceName, env, logger);
  const address = values['listen-addr'];
  const own = Object.entries(definition.options).map(([name, { property }]) => [property, Reflect.get(values, name)]);
  const given = [...own, ['host.name', values['advertised-host']]] as [string, string][];

  return startService(definition, {
    file: readClientProperties(values.config, definition.usesProviders),
    env: withoutServiceLinks(env),
    overrides: new Map(given.filter(([, value]) => value !== undefined)),
    bootstrapServers: values['bootstrap-server'],
    ...(address !== undefined && parseAddress('listen-addr', address)),
    tracing: traces?.requests,
    clients: { tracing: traces?.records },
    operands,
    clock: systemClock,
    logger,
  });
}
