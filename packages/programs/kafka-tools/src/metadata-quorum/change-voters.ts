/** `add-controller` and `remove-controller` of `skarab metadata-quorum`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { KafkaError, messageOf, StateError, type Uuid } from '@skarab/base';
import type { VoterEndpoint } from '@skarab/client';
import { addVoter, removeVoter, unregisterController } from '@skarab/client/admin';
import { parseProperties } from '@skarab/config';
import { decodeMetaProperties, META_PROPERTIES } from '@skarab/log';
import { readTextFile } from '../input-file.ts';
import type { ToolContext } from '../kafka-tool.ts';
import { checkUuidText } from '../uuid-text.ts';

const HINT = 'Is this a valid controller configuration file?';

export function endpointText({ name, host, port }: VoterEndpoint): string {
  return `${name}://${host.includes(':') ? `[${host}]` : host}:${port}`;
}

export async function addController({ args, stdout, connect }: ToolContext): Promise<void> {
  const file = args.value('command-config');
  if (file === undefined)
    throw new StateError(
      'You must supply the configuration file of the controller you are adding when using add-controller.',
    );
  const properties = parseProperties(readTextFile(file));
  const voterId = controllerId(properties);
  const voterDirectoryId = directoryId(metadataDirectory(properties));
  const listeners = controllerListeners(properties);
  if (!args.has('dry-run'))
    await addVoter(await connect(), { nodeId: voterId, directoryId: voterDirectoryId, endpoints: listeners });
  const action = args.has('dry-run') ? 'DRY RUN of adding' : 'Added';
  const endpoints = listeners.map(endpointText).join(', ');
  stdout.write(`${action} controller ${voterId} with directory id ${voterDirectoryId} and endpoints: ${endpoints}\n`);
}

export async function removeController({ args, stdout, connect }: ToolContext): Promise<void> {
  const voterId = args.integer('controller-id')!;
  if (voterId < 0) throw new StateError(`Invalid negative --controller-id: ${voterId}`);
  const voterDirectoryId = args.value('controller-directory-id')!;
  try {
    checkUuidText(voterDirectoryId);
  } catch (error) {
    throw new StateError(`Failed to parse --controller-directory-id: ${messageOf(error)}`);
  }

  const client = args.has('dry-run') ? undefined : await connect();
  const withAdvice = (failure: string, cause: KafkaError): StateError =>
    new StateError(
      `${failure} ${voterId}: ${cause.message}. To unregister the controller from the cluster, run ` +
        `\`kafka-cluster.sh unregister-controller --id ${voterId}\`.`,
    );

  try {
    if (client) await removeVoter(client, { nodeId: voterId, directoryId: voterDirectoryId as Uuid });
  } catch (error) {
    const isNoVoter = error instanceof KafkaError && ['UNSUPPORTED_VERSION', 'VOTER_NOT_FOUND'].includes(error.code);
    throw isNoVoter && args.has('unregister') ? withAdvice('Failed to remove KRaft voter', error) : error;
  }
  const action = client ? 'Removed' : 'DRY RUN of removing';
  stdout.write(`${action} KRaft controller ${voterId} with directory id ${voterDirectoryId}\n`);
  if (!args.has('unregister')) return;

  try {
    if (client) await unregisterController(client, voterId);
  } catch (error) {
    throw error instanceof KafkaError ? withAdvice('Failed to unregister controller', error) : error;
  }
  stdout.write(`${client ? 'Unregistered' : 'DRY RUN of unregistering'} KRaft controller ${voterId}\n`);
}

type Properties = ReadonlyMap<string, string>;

function controllerId(properties: Properties): number {
  const id = properties.get('node.id');
  if (id === undefined) throw new StateError(`node.id not found in configuration file. ${HINT}`);
  if (!/^[+-]?\d+$/.test(id)) throw new StateError(`For input string: "${id}"`);
  if (Number(id) < 0) throw new StateError(`node.id was negative in configuration file. ${HINT}`);
  if (!properties.get('process.roles')?.includes('controller'))
    throw new StateError(`process.roles did not contain 'controller' in configuration file. ${HINT}`);
  return Number(id);
}

function metadataDirectory(properties: Properties): string {
  const directory = properties.get('metadata.log.dir') ?? properties.get('log.dirs')?.trim().split(',')[0];
  if (directory !== undefined) return directory;
  throw new StateError(`Neither metadata.log.dir nor log.dirs were found. ${HINT}`);
}

function directoryId(directory: string): Uuid {
  const file = join(directory, META_PROPERTIES);
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(file);
  } catch {
    throw new StateError(`Unable to read meta.properties from ${directory}`);
  }
  const id = decodeMetaProperties(bytes, file).directoryId;
  if (id === null) throw new StateError(`No directory id found in ${directory}`);
  return id;
}

function controllerListeners(properties: Properties): VoterEndpoint[] {
  const urls = `${properties.get('listeners') ?? ''},${properties.get('advertised.listeners') ?? ''}`;
  const endpoints = urls.split(',').flatMap((url) => {
    const [, name = '', host, port] = /^\s*([\w.-]+):\/\/\[?([^\]]*?)\]?:(-?\d+)\s*$/.exec(url) ?? [];
    return port === undefined ? [] : [{ name: name.toUpperCase(), host: host || 'localhost', port: Number(port) }];
  });
  const names = properties.get('controller.listener.names');
  if (names === undefined) throw new StateError(`controller.listener.names was not found. ${HINT}`);
  return names.split(',').map((text) => {
    const name = text.trim().toUpperCase();
    // Take the last match: an advertised address comes after, and overrides, the address that the node binds.
    const endpoint = endpoints.findLast((candidate) => candidate.name === name);
    if (endpoint !== undefined) return endpoint;
    throw new StateError(`Cannot find information about controller listener name: ${name}`);
  });
}
