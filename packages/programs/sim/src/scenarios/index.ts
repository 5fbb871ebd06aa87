/**
 * All scenarios.
 */
import { bank, bankClockJumps, bankVersion0, bankVersion1, clientBank, clientBankVersion1 } from './bank.ts';
import { chaos } from './chaos.ts';
import { churn, clientChurn } from './churn.ts';
import { clientProducer } from './client.ts';
import { clockJumps } from './clocks.ts';
import { connectScenarios, connectSweeps } from './connect.ts';
import { fullDisk, hangingDisk, logDirFailure, readOnlyDisk, slowDisk } from './disks.ts';
import {
  allKilled,
  controllerKilled,
  leaderKilled,
  paused,
  powerLoss,
  powerLossOfAll,
  rollingRestart,
} from './killing.ts';
import { damagedFiles, directoryMoves, logCleanup, unsyncedDirectoryMoves } from './log-cleanup.ts';
import { removedFiles, replacedNode, volumeSnapshots } from './lost-files.ts';
import { oneWayPartition, partitionedController, partitionedLeader, poorNetwork } from './partitions.ts';
import { production } from './production.ts';
import { contestedElections, reassignment, votersChanged } from './quorum.ts';
import { replicatorScenarios, replicatorSweeps } from './replicator.ts';
import { connectionsReset } from './resets.ts';
import type { Scenario } from './scenario.ts';
import { clientShare, share } from './share.ts';
import { steady } from './steady.ts';
import { streamsScenarios, streamsSweeps } from './streams.ts';
import { type Sweep, sweepNamed } from './sweep.ts';
import { tieredScenarios } from './tiered.ts';
import { tieredSweepNamed } from './tiered-sweep.ts';

export const scenarios: readonly Scenario[] = [
  steady,
  leaderKilled,
  controllerKilled,
  allKilled,
  rollingRestart,
  paused,
  powerLoss,
  powerLossOfAll,
  partitionedLeader,
  partitionedController,
  oneWayPartition,
  poorNetwork,
  connectionsReset,
  slowDisk,
  fullDisk,
  logDirFailure,
  readOnlyDisk,
  hangingDisk,
  logCleanup,
  directoryMoves,
  unsyncedDirectoryMoves,
  damagedFiles,
  removedFiles,
  replacedNode,
  volumeSnapshots,
  contestedElections,
  votersChanged,
  reassignment,
  clockJumps,
  bank,
  bankVersion0,
  bankVersion1,
  bankClockJumps,
  churn,
  share,
  clientProducer,
  clientChurn,
  clientShare,
  clientBank,
  clientBankVersion1,
  ...connectScenarios,
  ...replicatorScenarios,
  ...streamsScenarios,
  ...tieredScenarios,
  production,
  chaos,
];

export const sweeps: readonly Sweep[] = [...connectSweeps, ...replicatorSweeps, ...streamsSweeps];

/**
 * Returns the scenario with this name. It also finds the single runs of sweeps, by names such as
 * `connect-poll/kill-worker/120`.
 *
 * @throws RangeError for an unknown name.
 */
export function scenarioNamed(name: string): Scenario {
  const found =
    scenarios.find((scenario) => scenario.name === name) ?? sweepNamed(sweeps, name) ?? tieredSweepNamed(name);
  if (found === undefined)
    throw new RangeError(
      `unknown scenario ${name}; expected one of ${scenarios.map((scenario) => scenario.name).join(', ')}`,
    );
  return found;
}
