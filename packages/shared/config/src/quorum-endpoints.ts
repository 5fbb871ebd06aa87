/**
 * Parses the entries of controller.quorum.voters and controller.quorum.bootstrap.servers.
 *
 * Source: QuorumConfig.
 */

import { parseInteger } from '@skarab/base/java';
import { ruleError } from './broker/requirement.ts';
import { type HostPort, parseHostPort } from './host-port.ts';

const voters = 'controller.quorum.voters';
const servers = 'controller.quorum.bootstrap.servers';
const nonRoutableHost = '0.0.0.0';

export interface QuorumVoter extends HostPort {
  readonly id: number;
}

/**
 * Parses entries of the form `{id}@{host}:{port}`. Returns the voters by ID, in the given order. `routable` rejects the
 * host 0.0.0.0.
 *
 * @throws ConfigError
 */
export function parseQuorumVoters(entries: readonly string[], routable: boolean): Map<number, QuorumVoter> {
  const found = new Map<number, QuorumVoter>();
  for (const entry of entries) {
    const voter = parseQuorumVoter(entry);
    if (routable && voter.host === nonRoutableHost)
      throw ruleError(voters, `Host string (${voter.host}) is not routeable`);
    found.set(voter.id, voter);
  }
  return found;
}

/**
 * Parses entries of the form `{host}:{port}`.
 *
 * @throws ConfigError
 */
export function parseQuorumBootstrapServers(entries: readonly string[]): HostPort[] {
  return entries.map((entry) => {
    const address = parseHostPort(entry);
    if (address === undefined) {
      const form = 'Each entry should be in the form "{host}:{port}"';
      throw ruleError(servers, `Failed to parse host name from ${entry} for the configuration ${servers}. ${form}`);
    }
    return boundedPort(servers, address);
  });
}

function parseQuorumVoter(entry: string): QuorumVoter {
  const form = 'Each entry should be in the form `{id}@{host}:{port}`.';
  // Java's split drops empty strings at the end: "1@" has only one part.
  const parts = entry.replace(/@+$/, '').split('@');
  const [idText = '', addressText = ''] = parts;
  if (parts.length !== 2) throw ruleError(voters, `Invalid configuration value for ${voters}. ${form}`);
  const id = parseInteger(idText, 32);
  if (id === undefined) throw ruleError(voters, `Failed to parse voter ID as an integer from ${idText}`);
  const address = parseHostPort(addressText);
  if (address === undefined) {
    throw ruleError(voters, `Failed to parse host name from entry ${entry} for the configuration ${voters}. ${form}`);
  }
  return { id: Number(id), ...boundedPort(voters, address) };
}

/** Rejects invalid ports with the messages of Java's Integer.parseInt and InetSocketAddress. */
function boundedPort(option: string, address: HostPort): HostPort {
  const { port } = address;
  if (port > 0x7fff_ffff) throw ruleError(option, `For input string: "${port}"`);
  if (port > 0xffff) throw ruleError(option, `port out of range:${port}`);
  return address;
}
