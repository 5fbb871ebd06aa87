/** The commands of `skarab`, loaded on demand, since most starts need a single one. */
import type { Command } from '@skarab/command-line';
import { KAFKA_TOOLS, loadFormatter, scriptOf } from '@skarab/kafka-tools';
import { loadStartNode } from '../node/load-on-demand.ts';

/** The commands that are neither services nor Kafka tools, in the order in which the help lists them. */
const OWN_COMMANDS: Readonly<Record<string, () => Promise<Command>>> = {
  dev: async () => (await import('./dev-command.ts')).devCommand(loadFormatter, loadStartNode),
  broker: async () => (await import('./broker-command.ts')).brokerCommand(loadFormatter, loadStartNode),
  container: async () => (await import('./container-command.ts')).containerCommand(loadFormatter, loadStartNode),
  format: async () => (await import('./format-command.ts')).formatCommand(loadFormatter),
  replicate: async () => (await import('../replicate/replicate-command.ts')).replicateCommand,
  rebalance: async () => (await import('../rebalance/rebalance-command.ts')).rebalanceCommand,
  operator: async () => (await import('../operator/operator-command.ts')).operatorCommand,
  doctor: async () => (await import('./doctor-command.ts')).doctorCommand,
  repair: async () => (await import('../repair/repair-command.ts')).repairCommand,
  'verify-cdc': async () => (await import('../connect/verify-cdc-command.ts')).verifyCdcCommand,
  'verify-storage': async () => (await import('../tiered/verify-storage-command.ts')).verifyStorageCommand,
  'rebuild-tiered': async () => (await import('../tiered/rebuild-command.ts')).rebuildCommand,
  load: async () => (await import('../load/load-command.ts')).loadCommand,
  completion: async () => (await import('./completion-command.ts')).completionCommand(loadAllCommands),
};

/**
 * Resolves with the command of this name. For an unknown name it resolves with all commands, which the help and the
 * spelling suggestion need. Printing the version loads none.
 */
export async function loadCommands(name: string | undefined): Promise<readonly Command[]> {
  if (name === '--version' || name === 'version') return [];
  const own = Object.hasOwn(OWN_COMMANDS, name ?? '') ? OWN_COMMANDS[name ?? ''] : undefined;
  if (own !== undefined) return [await own()];
  const loadTool = KAFKA_TOOLS[scriptOf(name)];
  if (loadTool === undefined) {
    const service = (await loadServiceCommands()).find((command) => command.name === `skarab ${name}`);
    return service === undefined ? loadAllCommands() : [service];
  }
  const [{ toolCommand }, tool] = await Promise.all([import('@skarab/kafka-tools/kafka-tool'), loadTool()]);
  return [toolCommand(tool)];
}

/** Resolves with all commands, in the order in which the help lists them. */
async function loadAllCommands(): Promise<readonly Command[]> {
  const { toolCommand } = await import('@skarab/kafka-tools/kafka-tool');
  const tools = await Promise.all(Object.values(KAFKA_TOOLS).map((load) => load()));
  const own = await Promise.all(Object.values(OWN_COMMANDS).map((load) => load()));
  return [...own, ...(await loadServiceCommands()), ...tools.map(toolCommand)];
}

async function loadServiceCommands(): Promise<readonly Command[]> {
  const [{ SERVICES }, { serviceCommand }] = await Promise.all([
    import('../service/services.ts'),
    import('../service/service-command.ts'),
  ]);
  return SERVICES.map(serviceCommand);
}
