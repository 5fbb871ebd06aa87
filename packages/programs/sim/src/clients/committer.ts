/**
 * A process that commits increasing offsets for a group that has no members. At the end, it checks that the coordinator
 * returns the last offset that it committed.
 *
 * A commit that got no response may take effect late, so the check also accepts the offset of such a commit.
 */
import { CoordinatorType } from '@skarab/connections';
import { ErrorCode, errorName } from '@skarab/protocol';
import type { Simulation } from '../cluster/simulation.ts';
import { CoordinatorClient } from './coordinator-client.ts';
import { GroupOffsets } from './group-offsets.ts';
import { RunningClient } from './running-client.ts';

const GROUP = 'readers';
const MAX_PAUSE_MS = 200;

export class Committer extends RunningClient {
  readonly #coordinator: CoordinatorClient;
  readonly #offsets: GroupOffsets;
  /** The offsets whose commit was sent more than once. */
  readonly #repeated = new Set<number>();
  #last = 0;

  constructor(simulation: Simulation, process: number, topic: string) {
    super(simulation, process);
    this.#coordinator = new CoordinatorClient(this.client.cluster, CoordinatorType.GROUP, GROUP);
    this.#offsets = new GroupOffsets(this.#coordinator, topic);
  }

  /** @throws Error if the group has an unexpected committed offset. */
  protected override async finish(): Promise<void> {
    const { offset } = await this.#offsets.committed(0);
    if (offset !== this.#last && !this.#repeated.has(offset))
      throw new Error(`group ${GROUP} has offset ${offset}, but ${this.#last} was acknowledged`);
  }

  protected async run(): Promise<void> {
    for (let offset = 1; !this.isStopped; offset++) {
      const { retries } = this.#coordinator;
      const errorCode = await this.#offsets.commit(0, offset);
      if (errorCode !== ErrorCode.NONE) throw new Error(`commit of ${offset} to ${GROUP}: ${errorName(errorCode)}`);
      if (this.#coordinator.retries > retries) this.#repeated.add(offset);
      this.#last = offset;
      await this.client.pause(this.simulation.random.int(MAX_PAUSE_MS));
    }
  }
}
