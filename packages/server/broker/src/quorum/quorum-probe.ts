/**
 * Checks whether enough voters are running for a quorum, by connecting to each of them. Only voters that refuse
 * connections count as absent.
 */
import type { Clock } from '@skarab/base';
import { type Dialer, probeAddress } from '@skarab/connections';
import type { VoterAddress } from '@skarab/metadata';

interface QuorumProbeOptions {
  readonly nodeId: number;
  /** Returns the number of voters, including those without a known address. */
  readonly voterCount: () => number;
  /** Returns the voters with a known address. */
  readonly addresses: () => readonly VoterAddress[];
  readonly dialer: Dialer;
  readonly clock: Clock;
}

/** The probe timeout. It is much longer than a working network needs to accept or refuse a connection. */
const CONNECT_TIMEOUT_MS = 500;

export class QuorumProbe {
  readonly #options: QuorumProbeOptions;

  constructor(options: QuorumProbeOptions) {
    this.#options = options;
  }

  /**
   * Resolves with false if so many voters refuse connections that the remaining voters are not a majority. Takes at
   * most half a second.
   */
  async isQuorumPossible(): Promise<boolean> {
    const { nodeId, voterCount, addresses, dialer, clock } = this.#options;
    const others = addresses().filter((voter) => voter.nodeId !== nodeId);
    const presences = await Promise.all(others.map((voter) => probeAddress(voter, dialer, clock, CONNECT_TIMEOUT_MS)));
    const absent = presences.filter((presence) => presence === 'absent').length;
    return absent < Math.ceil(voterCount() / 2) || absent === 0;
  }
}
