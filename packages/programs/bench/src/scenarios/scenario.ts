/**
 * Defines scenarios: a load against a running server, or a lifecycle scenario, which starts and stops its own servers.
 */
import type { LineProcess } from '../process/line-process.ts';
import type { Measurement } from '../report/metrics.ts';
import type { ScenarioInfo } from '../report/report.ts';
import type { Server } from '../systems/server.ts';
import type { ServerKind } from '../systems/server-kind.ts';
import type { SystemUnderTest } from '../systems/system.ts';

/** The processes that generate load. They are started once and warmed up. */
export interface LoadProcesses {
  /** Uses the official Java clients. */
  readonly driver: LineProcess;
  /** Sends ready-made requests. */
  readonly raw: LineProcess;
}

/** Sizes, durations and numbers of runs. */
export interface RunSize {
  /** Duration of a measured run. */
  readonly seconds: number;
  /** Duration of a warm-up run. */
  readonly warmupSeconds: number;
  /**
   * The maximum number of warm-up runs of a system. The warm-up ends earlier once the results have stopped improving.
   */
  readonly maxWarmups: number;
  /** Whether a newly started server is first warmed up for the `minWarmupSeconds` of its system. */
  readonly awaitsMinWarmup: boolean;
  /** Number of measured runs of a load scenario. */
  readonly rounds: number;
  /** Number of measured runs of a lifecycle scenario. */
  readonly lifecycleRounds: number;
  /** Size of the topic that is filled for a scenario that only reads. */
  readonly fillBytes: number;
  /** Pause after each run. */
  readonly pauseMs: number;
  /** Starts new servers for each scenario and measures their first run as the cold one. */
  readonly freshServers: boolean;
}

/** Input of one run of a load scenario. */
export interface Target {
  readonly server: Server;
  readonly topic: string;
  readonly loads: LoadProcesses;
  readonly seconds: number;
  readonly fillBytes: number;
}

interface Common extends ScenarioInfo {
  /**
   * Which runs include the scenario:
   *
   * - `quick`: quick and full runs.
   * - `full`: only full runs.
   * - `extra`: only runs that name the scenario with --scenario.
   */
  readonly set: 'quick' | 'full' | 'extra';
  /** The scenario reads its records back, so it can't run on the null broker. */
  readonly needsStorage: boolean;
}

/** A load that runs repeatedly against a running server. */
export interface LoadScenario extends Common {
  readonly kind: 'load';
  readonly partitions: number;
  /** Default: one node. The replication factor is the number of nodes. */
  readonly server?: ServerKind;
  /** Fills the topic, which all runs then share. If `fill` is undefined, every run has a new topic. */
  readonly fill?: (target: Target) => Promise<void>;
  readonly run: (target: Target) => Promise<Measurement>;
}

export interface LifecycleContext {
  readonly system: SystemUnderTest;
  readonly workDirectory: string;
  readonly loads: LoadProcesses;
  readonly runSize: RunSize;
}

/** A scenario that starts and stops its own servers. */
export interface LifecycleScenario extends Common {
  readonly kind: 'lifecycle';
  /** Adds an unmeasured first round, which loads the programs into the page cache. */
  readonly hasWarmup: boolean;
  readonly run: (context: LifecycleContext) => Promise<Measurement>;
}

export type Scenario = LoadScenario | LifecycleScenario;
